import type { KnownDifference } from '../known-difference.ts';

/** Each applies to lines that only upstream (-) or only Coxswain (+) has. */
export const knownDifferences: readonly KnownDifference<string>[] = [
  {
    reason: 'The metric of feature gates omits the two that stand for many.',
    applies: (line) => /^- All(Alpha|Beta) /.test(line),
  },
  {
    reason: 'Coxswain has roles of its own.',
    applies: (line) => /^\+ coxswain:step-teller /.test(line),
  },
  {
    reason: 'The controllers are those of 1.36, and so are the permissions that they need.',
    applies: (line) =>
      /^- system:controller:(expand-controller|persistent-volume-binder) get {2}services/.test(line) ||
      /^\+ system:controller:.* (endpointslices\/restricted|persistentvolumeclaims\/status) $/.test(line),
  },
  {
    reason:
      'These fields of a later version are dropped instead of unknown, because they are not optional in protobuf.',
    applies: (line) => /^\+ .*\.CustomResourceDefinition(Condition|Status)\.observedGeneration$/.test(line),
  },
];
