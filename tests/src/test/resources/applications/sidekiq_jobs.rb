# A producer or a worker of Sidekiq. See JobQueuesTest for the arguments and the output.
require 'openssl'
require 'sidekiq'

BULK = 1000
$stdout.sync = true
IS_VERSION_6 = Sidekiq::VERSION.to_i == 6
Redis.silence_deprecations = true if IS_VERSION_6

def say(line) = $stdout.write("#{line}\n")

class Work
  include Sidekiq::Worker
  sidekiq_retry_in { 1 }

  def perform(id)
    # The empty backtrace keeps the log short.
    raise RuntimeError, 'first attempt', [] if id.start_with?('retried') && !Thread.current[:repeated]

    say "done #{id}"
  end
end

class NoteRepetition
  def call(_worker, job, _queue)
    Thread.current[:repeated] = job.key?('retry_count')
    yield
  end
end

def add(id)
  case id
  when /^bulk/ then Work.perform_bulk(Array.new(BULK) { |n| ["#{id}-#{n}"] })
  when /^delayed/ then Work.perform_in(1, id)
  else Work.perform_async(id)
  end
end

# A line with several IDs stands for scheduled jobs that become due at the same moment.
def schedule_together(ids)
  Sidekiq::Client.push_bulk('class' => Work, 'args' => ids.zip, 'at' => Time.now.to_f + 1)
end

# Brings jobs into a state: see BacklogsTest.
def fill(state, first, count)
  schedule = state == 'due' ? { 'at' => Time.now.to_f - 60 } : {}
  Array.new(count.to_i) { |n| "job-#{first.to_i + n}" }.each_slice(BULK) do |ids|
    Sidekiq::Client.push_bulk({ 'class' => Work, 'args' => ids.zip }.merge(schedule))
    ids.each { |id| say "added #{id}" }
  end
end

role, target, *backlog = ARGV
require 'sidekiq/cli' if role == 'work'
if target.match?(/\A\d+\z/)
  ENV['REDIS_URL'] = "redis://127.0.0.1:#{target}/7"
else
  load target
end
if role == 'fill'
  fill(*backlog)
elsif role == 'work'
  config = IS_VERSION_6 ? Sidekiq : Sidekiq.default_configuration
  config.logger.level = Logger::WARN
  (IS_VERSION_6 ? config.options : config)[:poll_interval_average] ||= 1
  config.server_middleware { |chain| chain.add NoteRepetition }
  config.on(:startup) { say 'ready' }
  # The command insists on a file with the jobs, which are loaded already.
  $LOADED_FEATURES << File.expand_path(__FILE__)
  Sidekiq::CLI.instance.parse(['--require', File.expand_path(__FILE__), '--concurrency', '4'])
  Sidekiq::CLI.instance.run
else
  say 'ready'
  $stdin.each_line do |line|
    ids = line.split
    ids.one? ? add(ids.first) : schedule_together(ids)
    ids.each { |id| say "added #{id}" }
  rescue IS_VERSION_6 ? Redis::BaseError : RedisClient::Error, SystemCallError, OpenSSL::SSL::SSLError => e
    ids.each { |id| say "failed #{id} #{e.message}" }
  end
end
