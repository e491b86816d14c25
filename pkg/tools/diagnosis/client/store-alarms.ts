import type { Finding } from './findings.ts';

/** The part of Coxswain's `/debug/raft` that has the alarms. Each member reports those of all members. */
export interface StoreStatus {
  readonly members?: readonly { readonly status?: { readonly alarms?: readonly string[] } }[];
}

const alarms = {
  NOSPACE: {
    summary: 'NOSPACE: etcd rejects all writes with "database space exceeded"',
    explanation:
      'The disk of an etcd member is full, or the data exceeds its quota. Until that ends, no status is updated, so other problems can be hidden.\nIf the disk is full, free space on it, and etcd recovers by itself. Otherwise, delete objects, and run "etcdctl compact" and "etcdctl alarm disarm".',
  },
  CORRUPT: {
    summary: 'CORRUPT: the members of etcd have different data',
    explanation: 'etcd rejects requests until you replace the damaged member and run "etcdctl alarm disarm".',
  },
};

/** No object shows these problems, because they keep all objects from changing. */
export function alarmFindings({ members = [] }: StoreStatus): readonly Finding[] {
  const active = members.flatMap(({ status }) => status?.alarms ?? []);
  return Object.entries(alarms)
    .filter(([reason]) => active.includes(reason))
    .map(([reason, texts]) => ({ severity: 'error', reason, object: 'etcd', ...texts }));
}
