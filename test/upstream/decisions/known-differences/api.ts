import { inPart } from './in-part.ts';

const withNullForEmpty = (causes: unknown): string => JSON.stringify(causes).replace(/\[\]|\{\}/g, 'null');

export const apiDifferences = ['create.jobs', 'update.jobs', 'create.services', 'update.services'].map((request) => ({
  reason: 'messages show an empty list or map as null, as it is stored',
  applies: inPart(
    `api.${request}`,
    'causes',
    (upstream, ours) => withNullForEmpty(upstream) === withNullForEmpty(ours),
  ),
}));
