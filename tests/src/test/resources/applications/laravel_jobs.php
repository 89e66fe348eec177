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

function env($name, $default = null)
{
    return getenv($name) ?: $default;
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
    // The library waits for each write. So it makes one job in a queue of its own, which is copied.
    $model = "model-$first";
    $data = ['id' => 'job-NUMBER', 'text' => $state == 'due' ? bin2hex(random_bytes(900)) : ''];
    $state == 'due' ? $queue->later(1, 'Work', $data, $model) : $queue->push('Work', $data, $model);
    if ($state == 'stalled') $queue->pop($model);
    $store = app('redis')->connection()->client();
    $suffix = ['waiting' => '', 'due' => ':delayed', 'stalled' => ':reserved'][$state];
    $scores = $suffix ? $store->zPopMin("queues:$model$suffix") : [$store->lPop("queues:$model") => 0];
    foreach (array_chunk(range($first, $first + $count - 1), 1000) as $numbers) {
        $store->pipeline();
        foreach ($numbers as $number) {
            $job = str_replace('job-NUMBER', "job-$number", key($scores));
            $suffix ? $store->zAdd("queues:jobs$suffix", current($scores), $job) : $store->rPush('queues:jobs', $job);
        }
        if (in_array(false, $store->exec(), true)) throw new Exception($store->getLastError());
        foreach ($numbers as $number) echo "added job-$number\n";
    }
    exit;
}
// Runs a further file, which must move all due jobs to the queue.
if ($role == 'move') {
    foreach (range(1, 250) as $number) $queue->later(-1, 'Work', ['id' => $number]);
    require $argv[3];
    exit(app('redis')->llen('queues:default') == 250 && $queue->pop() !== null ? 0 : 1);
}
if ($role == 'cache') {
    $cache = app('redis')->connection('cache');
    $cache->setex('page', 600, 'text');
    exit($cache->get('page') == 'text' && app('redis')->get('page') === null ? 0 : 1);
}
echo "ready\n";
if ($role == 'work') {
    $worker = new Worker($queues->getQueueManager(), new Dispatcher($app), new Reporter, fn () => false);
    // Above 128 MB a worker exits for its supervisor to restart it, and a large backlog takes more.
    exit($worker->daemon('default', 'jobs', new WorkerOptions(memory: 1024, sleep: 0.2, maxTries: 3)));
}
while (($id = rtrim(fgets(STDIN))) !== '') {
    try {
        str_starts_with($id, 'delayed') ? $queue->later(1, 'Work', ['id' => $id]) : $queue->push('Work', ['id' => $id]);
        echo "added $id\n";
    } catch (RedisException $error) {
        echo "failed $id {$error->getMessage()}\n";
    }
}
