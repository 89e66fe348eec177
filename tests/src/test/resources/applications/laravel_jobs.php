<?php
// A producer or a worker of Laravel's queue. See JobQueuesTest for the arguments and the output.
require 'Illuminate/Queue/autoload.php';
require 'Illuminate/Events/autoload.php';

use Illuminate\Container\Container;
use Illuminate\Contracts\Debug\ExceptionHandler;
use Illuminate\Events\Dispatcher;
use Illuminate\Queue\Capsule\Manager;
use Illuminate\Queue\Worker;
use Illuminate\Queue\WorkerOptions;
use Illuminate\Redis\RedisManager;
use Illuminate\Support\Carbon;

class Work
{
    public function fire($job, $data)
    {
        if (str_starts_with($data['id'], 'retried') && $job->attempts() == 1) throw new Exception('first attempt');
        echo "done {$data['id']}\n";
        $job->delete();
    }
}

class Reporter implements ExceptionHandler
{
    public function report(Throwable $e) { echo "error {$e->getMessage()}\n"; }
    public function shouldReport(Throwable $e) { return true; }
    public function render($request, Throwable $e) {}
    public function renderForConsole($output, Throwable $e) {}
}

function app($name)
{
    return Container::getInstance()->make($name);
}

[, $role, $target] = $argv;
$redis = is_numeric($target)
    ? ['client' => 'phpredis', 'default' => ['host' => '127.0.0.1', 'port' => (int) $target]]
    : (require $target)['redis'];
$app = new Container;
$app->instance('redis', new RedisManager($app, $redis['client'], $redis));
Container::setInstance($app);
$queues = new Manager($app);
$queues->addConnection(['driver' => 'redis', 'queue' => $role == 'move' ? 'default' : 'jobs', 'retry_after' => 10]);
$queue = $queues->getConnection();

// Brings jobs into a state: see BacklogsTest.
if ($role == 'fill') {
    [, , , $state, $first, $count] = $argv;
    // On this stopped clock no job becomes due. For a worker, all are.
    Carbon::setTestNow(Carbon::create(2020));
    foreach (range($first, $first + $count - 1) as $number) {
        $data = ['id' => "job-$number"];
        $state == 'due' ? $queue->later(1, 'Work', $data) : $queue->push('Work', $data);
        if ($state == 'stalled' && $queue->pop() === null) throw new Exception('no job to take');
        echo "added job-$number\n";
    }
    exit;
}
// Runs a further file, which must move all due jobs to the queue.
if ($role == 'move') {
    foreach (range(1, 250) as $number) $queue->later(-1, 'Work', ['id' => $number]);
    require $argv[3];
    exit(app('redis')->llen('queues:default') == 250 && $queue->pop() !== null ? 0 : 1);
}
echo "ready\n";
if ($role == 'work') {
    $worker = new Worker($queues->getQueueManager(), new Dispatcher($app), new Reporter, fn () => false);
    exit($worker->daemon('default', 'jobs', new WorkerOptions(sleep: 0.2, maxTries: 3)));
}
while (($id = rtrim(fgets(STDIN))) !== '') {
    try {
        str_starts_with($id, 'delayed') ? $queue->later(1, 'Work', ['id' => $id]) : $queue->push('Work', ['id' => $id]);
        echo "added $id\n";
    } catch (RedisException $error) {
        echo "failed $id {$error->getMessage()}\n";
    }
}
