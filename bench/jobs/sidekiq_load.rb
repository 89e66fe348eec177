# A producer or a worker of Sidekiq. See JobApplication for the arguments and the output.
role, ENV['REDIS_URL'] = ARGV
require 'sidekiq'

$stdout.sync = true

class Work
  include Sidekiq::Job

  def perform(job) = $stdout.write("done #{job}\n")
end

if role == 'work'
  require 'sidekiq/cli'
  Sidekiq.logger.level = Logger::WARN
  # The command insists on a file with the jobs, which are loaded already.
  $LOADED_FEATURES << __FILE__
  Sidekiq::CLI.instance.parse(['--require', __FILE__, '--concurrency', '10'])
  Sidekiq::CLI.instance.run
else
  Thread.abort_on_exception = true
  jobs = Thread::Queue.new
  5.times { Thread.new { loop { Work.perform_async(jobs.pop) } } }
  $stdin.each_line(chomp: true) { |job| jobs << job }
end
