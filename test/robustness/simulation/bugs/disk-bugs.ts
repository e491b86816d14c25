import { EtcdServer } from '../../../../pkg/etcd/server/etcd-server.ts';
import { patch, tamper, type Bug } from './bug.ts';

export const diskBugs: readonly Bug[] = [
  {
    name: 'promises before the sync',
    rules: ['promise-durable', 'promise-kept', 'apply-durable', 'commit-quorum'],
    seedsMax: 10,
    install: () =>
      tamper({
        wal: ({ wal }) => {
          const append = wal.append.bind(wal);
          let before = Promise.resolve();
          wal.append = (hardState, entries, sync) => {
            before = before.then(() => append(hardState, entries, sync)).catch(() => undefined);
            return Promise.resolve();
          };
        },
      }),
  },
  {
    name: 'writes without a sync',
    rules: ['promise-kept', 'no-crash'],
    seedsMax: 60,
    install: () =>
      tamper({
        wal: ({ wal }) => {
          const append = wal.append.bind(wal);
          wal.append = (hardState, entries) => append(hardState, entries, false);
        },
      }),
  },
  {
    name: 'records the commit of a membership change only with later entries',
    rules: ['membership-kept'],
    seedsMax: 100,
    faults: ['removeMember', 'addMember', 'everybodyDown'],
    install: () =>
      tamper({
        wal: ({ wal, restored }) => {
          const append = wal.append.bind(wal);
          let { commit } = restored.hardState;
          wal.append = (hardState, entries, sync) => {
            if (entries.length > 0) commit = hardState?.commit ?? commit;
            return append(hardState && { ...hardState, commit }, entries, sync);
          };
        },
      }),
  },
  {
    name: 'accepts a log whose tail is lost',
    rules: ['promise-kept', 'leader-completeness', 'committed-stays', 'applied-in-order'],
    seedsMax: 20,
    install: () =>
      tamper({
        restored: (disk) => ({
          ...disk,
          restored: {
            ...disk.restored,
            entries: disk.restored.entries.slice(0, -1),
            hardState: { ...disk.restored.hardState, commit: 0 },
          },
        }),
      }),
  },
  {
    name: 'uses the directory of another process that still runs',
    rules: ['one-writer'],
    seedsMax: 10,
    faults: ['secondProcess'],
    install: () =>
      tamper({
        sockets: (sockets) => {
          sockets.reach = () => Promise.resolve(undefined);
        },
      }),
  },
  {
    name: 'looks for other processes before it announces itself',
    rules: ['one-writer'],
    seedsMax: 40,
    faults: ['secondProcess'],
    install: () =>
      tamper({
        sockets: (sockets) => {
          const { list, listen } = sockets;
          let before: readonly string[] = [];
          sockets.listen = (name) => {
            before = list();
            return listen(name);
          };
          sockets.list = () => before;
        },
      }),
  },
  {
    name: 'starts anew when its log is missing',
    rules: ['promise-kept'],
    seedsMax: 60,
    faults: ['damageDisk'],
    install: () =>
      tamper({
        files: (files) => {
          // Hides the log and every other sign that the member has run before.
          const { list, exists, read } = files;
          const isEmpty = list('/data/member/wal').length === 0;
          const isHidden = (path: string): boolean => isEmpty && !/^\/data\/member\/(wal|snap)/.test(path);
          files.list = (directory) => (isHidden(directory) ? [] : list(directory));
          files.exists = (path) => !isHidden(path) && exists(path);
          files.read = (path, ...rest) => (isHidden(path) ? Buffer.alloc(0) : read(path, ...rest));
        },
      }),
  },
  {
    name: 'does not notice that the newest segment of its log is missing',
    rules: ['promise-kept'],
    seedsMax: 100,
    faults: ['damageDisk'],
    install: () =>
      tamper({
        files: (files) => {
          const { list } = files;
          files.list = (directory) => list(directory).filter((name) => !name.startsWith('newest-'));
        },
      }),
  },
  {
    name: 'leaves a key out of its snapshots',
    rules: ['snapshot-whole'],
    seedsMax: 20,
    install: () =>
      patch(
        EtcdServer.prototype,
        'captureState',
        (original) =>
          function () {
            const state = original.call(this);
            return { ...state, store: { ...state.store, versions: [...state.store.versions].slice(1) } };
          },
      ),
  },
  {
    name: 'leaves leases out of its snapshots',
    rules: ['snapshot-whole'],
    seedsMax: 30,
    install: () =>
      patch(
        EtcdServer.prototype,
        'captureState',
        (original) =>
          function () {
            return { ...original.call(this), leases: [] };
          },
      ),
  },
];
