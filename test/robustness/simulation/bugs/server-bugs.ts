import { Store } from '../../../../pkg/etcd/mvcc/store.ts';
import { MvccError } from '../../../../pkg/etcd/mvcc/types.ts';
import { EtcdServer } from '../../../../pkg/etcd/server/etcd-server.ts';
import { LinearizableReads } from '../../../../pkg/etcd/server/linearizable-reads.ts';
import { Lessor } from '../../../../pkg/etcd/lease/lessor.ts';
import { patch, tamper, type Bug } from './bug.ts';

export const serverBugs: readonly Bug[] = [
  {
    name: 'answers a write before it is committed',
    rules: ['acknowledged-is-committed', 'linearizable', 'fresh'],
    seedsMax: 10,
    install: () =>
      patch(
        EtcdServer.prototype,
        'proposeFor',
        (original) =>
          async function (caller, request) {
            const answer = original.call(this, caller, request);
            if (request.put === undefined || !this.isLeader) return answer;
            answer.catch(() => undefined);
            return { header: this.header(this.state.store.revision + 1) };
          },
      ),
  },
  {
    name: 'adds the same number to the revision of a snapshot each time it is restored',
    rules: ['restored-whole', 'restored-forward'],
    seedsMax: 3,
    restores: true,
    install: () =>
      patch(
        EtcdServer.prototype,
        'propose',
        (original) =>
          function (request) {
            const { raise_revision: raise } = request;
            if (raise === undefined) return original.call(this, request);
            return original.call(this, { raise_revision: { ...raise, to: Number(raise.from) + 1000 } });
          },
      ),
  },
  {
    name: 'reads without a round to the leader',
    rules: ['fresh', 'linearizable', 'compacted-read', 'rights'],
    seedsMax: 20,
    install: () => patch(LinearizableReads.prototype, 'wait', () => () => Promise.resolve()),
  },
  {
    name: 'a leader reads without confirming its leadership',
    rules: ['fresh', 'linearizable', 'rights'],
    seedsMax: 400,
    faults: ['isolate'],
    install: () =>
      patch(
        EtcdServer.prototype,
        'linearize',
        (original) =>
          function () {
            return this.isLeader ? Promise.resolve() : original.call(this);
          },
      ),
  },
  {
    name: 'serves a compacted revision',
    rules: ['compacted-read', 'exact', 'state-machine'],
    seedsMax: 40,
    install: () =>
      patch(
        Store.prototype,
        'checkRevision',
        () =>
          function (revision, current) {
            if (revision > (current ?? this.revision)) throw new MvccError('futureRevision');
          },
      ),
  },
  {
    name: 'refuses a revision that is not compacted',
    rules: ['compacted-read'],
    seedsMax: 60,
    install: () =>
      patch(
        Store.prototype,
        'checkRevision',
        (original) =>
          function (revision, current) {
            if (revision > 0 && revision <= this.compactRevision) throw new MvccError('compacted');
            original.call(this, revision, current);
          },
      ),
  },
  {
    name: 'applies differently on one member',
    rules: ['state-machine', 'snapshot-whole'],
    seedsMax: 20,
    install: () =>
      tamper({
        server: (server, member) => {
          if (member.number !== 2) return;
          const { lessor } = server.state;
          const attach = lessor.attach.bind(lessor);
          lessor.attach = (key, id) => {
            if (id !== 0n) attach(key, id);
          };
          const { store } = server.state;
          const write = store.write.bind(store);
          let writes = 0;
          store.write = (body) =>
            write((txn) => {
              const result = body(txn);
              if (++writes % 10 === 0) txn.put('extra', Buffer.from('x'), 0n);
              return result;
            });
        },
      }),
  },
  {
    name: 'a lease is not renewed',
    rules: ['lease-early'],
    seedsMax: 60,
    install: () =>
      patch(
        Lessor.prototype,
        'renew',
        () =>
          function (id) {
            return this.get(id)?.ttl ?? 0;
          },
      ),
  },
  {
    name: 'leases end at once with a new leader',
    rules: ['lease-early'],
    seedsMax: 40,
    faults: ['kill', 'transferLeader'],
    install: () =>
      patch(
        Lessor.prototype,
        'promote',
        (original) =>
          function (nowMs) {
            original.call(this, nowMs - 3_600_000);
          },
      ),
  },
  {
    name: 'leases never end',
    rules: ['lease-late'],
    seedsMax: 20,
    install: () => patch(Lessor.prototype, 'expired', () => () => []),
  },
  {
    name: 'the keys of a lease outlive it',
    rules: ['state-machine', 'snapshot-whole'],
    seedsMax: 30,
    install: () =>
      patch(
        Lessor.prototype,
        'revoke',
        (original) =>
          function (id) {
            original.call(this, id);
            return [];
          },
      ),
  },
];
