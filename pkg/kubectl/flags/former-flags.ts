import { on, text, type FlagTable } from './flag.ts';

const fieldSelector: FlagTable = { 'field-selector': text() };
const fieldManager: FlagTable = { 'field-manager': text() };

/** Flags that these commands had in Coxswain 1.36.0, and that upstream's kubectl rejects. The help omits them. */
export const formerFlags: Readonly<Record<string, FlagTable>> = {
  'apply view-last-applied': fieldSelector,
  'auth reconcile': fieldManager,
  'rollout undo': fieldManager,
  scale: fieldManager,
  'set env': { ...fieldSelector, record: on() },
  'set image': fieldSelector,
  'set resources': fieldSelector,
  'set selector': { ...fieldSelector, kustomize: text('k'), selector: text('l') },
  'set serviceaccount': { ...fieldSelector, selector: text('l') },
  'set subject': { ...fieldSelector, record: on() },
  wait: { kustomize: text('k') },
};
