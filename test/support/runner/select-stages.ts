/** Turns the names on the command line into stages. */
import { stageOfPath } from './directories.cjs';
import { inJest, type Stage } from './stage.ts';
import { ciStages, longStages, randomStages, stages, staticChecks, testStages } from './stages.ts';

export class UnknownStageError extends Error {}

const stageNames = (...lists: readonly (readonly Stage[])[]): readonly string[] => lists.flat().map(({ name }) => name);
const isPath = (name: string): boolean => name.includes('/');

const groups = new Map<string, readonly string[]>([
  ['static', staticChecks],
  ['verify', [...staticChecks, 'unit']],
  ['test', stageNames(testStages)],
  ['ci', stageNames(testStages, ciStages)],
  ['rest', stageNames(ciStages, longStages)],
  ['all', stageNames(testStages, ciStages, longStages)],
  ['random', stageNames(randomStages)],
]);

function expandGroups(names: readonly string[]): readonly string[] {
  return names.flatMap((name) => groups.get(name) ?? name);
}

/** Files of a stage with a wrapper script run through that script, which provides Docker or a node. */
function fileStages(paths: readonly string[]): readonly Stage[] {
  const wrapped = stages.filter(({ name }) => name === 'containers' || name === 'cri');
  const pathsIn = ({ name }: Stage): string[] => paths.filter((file) => stageOfPath(file) === name);
  const plain = paths.filter((file) => !wrapped.some((stage) => pathsIn(stage).includes(file)));
  const preparedBy = plain.some((file) => ['smoke', 'versions'].includes(stageOfPath(file))) ? ['images'] : [];
  return [
    ...(plain.length > 0 ? [{ name: 'files', ...inJest(...plain), needs: [], preparedBy }] : []),
    ...wrapped
      .filter((stage) => pathsIn(stage).length > 0)
      .map((stage): Stage => ({ ...stage, command: [...stage.command, ...pathsIn(stage)] })),
  ];
}

export const hasGroup = (names: readonly string[]): boolean => names.some((name) => groups.has(name));

/** Returns the stages that the names select. A name is a group, a stage, or the path of test files. */
export function selectStages(requested: readonly string[]): readonly Stage[] {
  const names = expandGroups(requested);
  const knownNames = [...groups.keys(), ...stageNames(stages)];
  const unknown = names.find((name) => !isPath(name) && !knownNames.includes(name));
  if (unknown !== undefined) {
    throw new UnknownStageError(`unknown stage "${unknown}": use a path, or one of ${knownNames.join(', ')}`);
  }
  const forFiles = fileStages(names.filter(isPath));
  const named = stages.filter(({ name }) => names.includes(name));
  const preparations = [...named, ...forFiles].flatMap(({ preparedBy = [] }) => preparedBy);
  return [...stages.filter((stage) => named.includes(stage) || preparations.includes(stage.name)), ...forFiles];
}

/** Returns which system packages and downloaded tools the selected tests use: none, those of CI, or all. */
export function toolScope(requested: readonly string[]): 'none' | 'ci' | 'all' {
  const selected = stageNames(selectStages(requested));
  if (stageNames(longStages).some((name) => selected.includes(name))) return 'all';
  const withoutTools = expandGroups(['test', 'verify']).filter((name) => name !== 'shellcheck');
  const usesTools = (name: string): boolean =>
    isPath(name) ? stageOfPath(name) !== 'unit' : !withoutTools.includes(name);
  return expandGroups(requested).some(usesTools) ? 'ci' : 'none';
}
