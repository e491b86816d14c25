import { readdirSync, readFileSync } from 'node:fs';
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics } from 'node:v8';
import { Histogram, reading, tally, type Instrument } from './instruments.ts';

const gcKinds = new Map([
  [constants.NODE_PERFORMANCE_GC_MAJOR, 'major'],
  [constants.NODE_PERFORMANCE_GC_MINOR, 'minor'],
  [constants.NODE_PERFORMANCE_GC_INCREMENTAL, 'incremental'],
  [constants.NODE_PERFORMANCE_GC_WEAKCB, 'weakcb'],
]);

/**
 * Process and Node.js runtime metrics. The process_ names are standard across Prometheus clients. The others match
 * prom-client, so existing dashboards work.
 */
export function processMetrics(): readonly Instrument[] {
  return [...cpuAndStart(), ...memoryAndFiles(), ...activity(), ...heap(), version(), garbageCollection()];
}

function cpuAndStart(): readonly Instrument[] {
  const cpu = (name: string, help: string, micros: (used: NodeJS.CpuUsage) => number): Instrument =>
    reading('counter', name, help, () => micros(process.cpuUsage()) / 1e6);
  const startSeconds = Math.round(performance.timeOrigin / 1000);
  return [
    cpu('process_cpu_user_seconds_total', 'Total user CPU time spent in seconds.', ({ user }) => user),
    cpu('process_cpu_system_seconds_total', 'Total system CPU time spent in seconds.', ({ system }) => system),
    cpu(
      'process_cpu_seconds_total',
      'Total user and system CPU time spent in seconds.',
      ({ user, system }) => user + system,
    ),
    reading(
      'gauge',
      'process_start_time_seconds',
      'Start time of the process since unix epoch in seconds.',
      () => startSeconds,
    ),
  ];
}

/** On systems other than Linux, only memory is reported. */
function memoryAndFiles(): readonly Instrument[] {
  const resident = (value: () => number): Instrument =>
    reading('gauge', 'process_resident_memory_bytes', 'Resident memory size in bytes.', value);
  if (process.platform !== 'linux') return [resident(() => process.memoryUsage.rss())];
  const kibibytes = (field: string): number =>
    Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(readFileSync('/proc/self/status', 'latin1'))?.[1] ?? 0) * 1024;
  const filesMax = Number(/^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1] ?? Infinity);
  return [
    resident(() => kibibytes('VmRSS')),
    reading('gauge', 'process_virtual_memory_bytes', 'Virtual memory size in bytes.', () => kibibytes('VmSize')),
    reading('gauge', 'process_heap_bytes', 'Process heap size in bytes.', () => kibibytes('VmData')),
    reading('gauge', 'process_open_fds', 'Number of open file descriptors.', () => {
      // Exclude the descriptor that is used to read the directory.
      return readdirSync('/proc/self/fd').length - 1;
    }),
    reading('gauge', 'process_max_fds', 'Maximum number of open file descriptors.', () => filesMax),
  ];
}

/** Node's lists of active resources, handles and requests. The last two have no public API. */
function activity(): readonly Instrument[] {
  const node = process as unknown as {
    readonly _getActiveHandles: () => readonly object[];
    readonly _getActiveRequests: () => readonly object[];
  };
  const classes = (list: readonly object[]): readonly string[] => list.map((one) => one.constructor.name);
  const both = (name: string, help: string, all: string, types: () => readonly string[]): readonly Instrument[] => [
    reading('gauge', name, help, () => tally(types(), (type) => ({ type }))),
    reading('gauge', `${name}_total`, `Total number of active ${all}.`, () => types().length),
  ];
  return [
    // Dashboards plot this name to show leaks of concurrent work.
    reading(
      'gauge',
      'go_goroutines',
      'Node.js has no goroutines. Number of timers, sockets and requests that the event loop waits for.',
      () => process.getActiveResourcesInfo().length,
    ),
    ...both(
      'nodejs_active_resources',
      'Number of active resources that are currently keeping the event loop alive, grouped by async resource type.',
      'resources',
      () => process.getActiveResourcesInfo(),
    ),
    ...both(
      'nodejs_active_handles',
      'Number of active libuv handles grouped by handle type. Every handle type is C++ class name.',
      'handles',
      () => classes(node._getActiveHandles()),
    ),
    ...both(
      'nodejs_active_requests',
      'Number of active libuv requests grouped by request type. Every request type is C++ class name.',
      'requests',
      () => classes(node._getActiveRequests()),
    ),
  ];
}

function heap(): readonly Instrument[] {
  const space = (
    which: string,
    value: (one: ReturnType<typeof getHeapSpaceStatistics>[number]) => number,
  ): Instrument =>
    reading(
      'gauge',
      `nodejs_heap_space_size_${which}_bytes`,
      `Process heap space size ${which} from Node.js in bytes.`,
      () =>
        getHeapSpaceStatistics().map((one) => ({
          labels: { space: one.space_name.slice(0, one.space_name.indexOf('_space')) },
          value: value(one),
        })),
    );
  const memory = (name: string, help: string, field: 'heapTotal' | 'heapUsed' | 'external'): Instrument =>
    reading('gauge', name, help, () => process.memoryUsage()[field]);
  return [
    memory('nodejs_heap_size_total_bytes', 'Process heap size from Node.js in bytes.', 'heapTotal'),
    memory('nodejs_heap_size_used_bytes', 'Process heap size used from Node.js in bytes.', 'heapUsed'),
    memory('nodejs_external_memory_bytes', 'Node.js external memory size in bytes.', 'external'),
    space('total', (one) => one.space_size),
    space('used', (one) => one.space_used_size),
    space('available', (one) => one.space_available_size),
  ];
}

function version(): Instrument {
  const [major = '', minor = '', patch = ''] = process.version.slice(1).split('.');
  const labels = { version: process.version, major, minor, patch };
  return reading('gauge', 'nodejs_version_info', 'Node.js version info.', () => [{ labels, value: 1 }]);
}

interface GarbageCollection {
  readonly duration: number;
  readonly detail: { readonly kind: number };
}

function garbageCollection(): Instrument {
  const seconds = new Histogram(
    'nodejs_gc_duration_seconds',
    'Garbage collection duration by kind, one of major, minor, incremental or weakcb.',
    ['kind'],
    [0.001, 0.01, 0.1, 1, 2, 5],
  );
  new PerformanceObserver((list) => {
    for (const entry of list.getEntries()) {
      const { duration, detail } = entry as unknown as GarbageCollection;
      seconds.observeMs(duration, [gcKinds.get(detail.kind) ?? '']);
    }
  }).observe({ entryTypes: ['gc'] });
  return seconds;
}
