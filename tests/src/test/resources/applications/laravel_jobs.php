<?php
// A producer or a worker of Laravel's queue. See JobQueuesTest for the arguments and the output.
// The role `backlog` shows that too many due jobs stop a queue, and runs a further file as the way out.
require 'Illuminate/Queue/autoload.php';
require 'Illuminate/Events/autoload.php';

use Illuminate\Container\Container;
use Illuminate\Contracts\Debug\ExceptionHandler;
use Illuminate\Events\Dispatcher;
use Illuminate\Queue\Capsule\Manager;
use Illuminate\Queue\Worker;
use Illuminate\Queue\WorkerOptions;
use Illuminate\Redis\RedisManager;

const BACKLOG = 2500;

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

function expect($holds, $what)
{
    if (!$holds) throw new Exception("expected $what");
}

[, $role, $settings] = $argv;
$redis = (require $settings)['redis'];
$app = new Container;
$app->instance('redis', new RedisManager($app, $redis['client'], $redis));
Container::setInstance($app);
$queues = new Manager($app);
$queues->addConnection(['driver' => 'redis', 'queue' => $role == 'backlog' ? 'default' : 'jobs', 'retry_after' => 10]);
$queue = $queues->getConnection();

if ($role == 'backlog') {
    for ($n = 0; $n < BACKLOG; $n++) {
        $queue->later(-1, 'Work', ['id' => str_repeat('x', 900)]);
        if ($n % 100 == 0) echo "added $n\n";
    }
    expect($queue->pop() === null, 'a queue that has stopped');
    require $argv[3];
    expect(app('redis')->llen('queues:default') == BACKLOG, 'all jobs in the queue');
    expect($queue->pop() !== null, 'a job');
    exit;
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
