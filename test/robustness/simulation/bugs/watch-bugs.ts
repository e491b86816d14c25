import { Store } from '../../../../pkg/etcd/mvcc/store.ts';
import { WatchHub, type WatchSink } from '../../../../pkg/etcd/mvcc/watch-hub.ts';
import { patch, type Bug, type InstalledBug } from './bug.ts';

/** Passes every watcher's events through `change`. */
function patchSink(change: (sink: WatchSink) => WatchSink['deliver']): InstalledBug {
  return patch(
    WatchHub.prototype,
    'watch',
    (original) =>
      function (options, sink) {
        return original.call(this, options, {
          deliver: change(sink),
          compacted: (revision) => sink.compacted(revision),
        });
      },
  );
}

export const watchBugs: readonly Bug[] = [
  {
    name: 'a watch that resumes skips a revision',
    rules: ['watch-gap', 'watch-bookmark', 'watch-reliable'],
    seedsMax: 20,
    install: () =>
      patch(
        WatchHub.prototype,
        'watch',
        (original) =>
          function (options, sink) {
            return original.call(
              this,
              options.startRevision > 0 ? { ...options, startRevision: options.startRevision + 1 } : options,
              sink,
            );
          },
      ),
  },
  {
    name: 'a watch loses an event',
    rules: ['watch-gap', 'watch-bookmark', 'watch-reliable'],
    seedsMax: 10,
    install: () =>
      patchSink((sink) => (revision, events) => (revision % 7 === 0 ? true : sink.deliver(revision, events))),
  },
  {
    name: 'watchers are not notified when a snapshot replaces the store',
    rules: ['watch-gap', 'watch-bookmark', 'watch-reliable'],
    seedsMax: 60,
    faults: ['blockIncoming', 'pause', 'isolate'],
    install: () => patch(WatchHub.prototype, 'jumped', () => () => undefined),
  },
  {
    name: 'an event comes twice',
    rules: ['watch-unique'],
    seedsMax: 10,
    install: () =>
      patchSink(
        (sink) => (revision, events) =>
          sink.deliver(revision, events) && (revision % 5 !== 0 || sink.deliver(revision, events)),
      ),
  },
  {
    name: 'a revision is split',
    rules: ['watch-atomic'],
    seedsMax: 10,
    install: () => patchSink((sink) => (revision, events) => events.every((event) => sink.deliver(revision, [event]))),
  },
  {
    name: 'two revisions are swapped',
    rules: ['watch-gap', 'watch-unique', 'watch-exact', 'watch-atomic'],
    seedsMax: 20,
    install: () => patchSink((sink) => (revision, events) => sink.deliver(revision, [...events].reverse())),
  },
  {
    name: 'progress is reported too early',
    rules: ['watch-bookmark'],
    seedsMax: 40,
    install: () =>
      patchSink((sink) => {
        const late: Parameters<WatchSink['deliver']>[] = [];
        return (revision, events) => {
          late.push([revision, events]);
          return late.length < 2 || sink.deliver(...(late.shift() as Parameters<WatchSink['deliver']>));
        };
      }),
  },
  {
    name: 'a wrong previous value',
    rules: ['prev-kv'],
    seedsMax: 20,
    install: () =>
      patch(
        Store.prototype,
        'previous',
        (original) =>
          function (version) {
            const before = original.call(this, version);
            return before === undefined ? undefined : (original.call(this, before) ?? before);
          },
      ),
  },
];
