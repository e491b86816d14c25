import { readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { featuresOfVersion } from '../../../api/features/features-of-version.ts';
import { newestKubernetesVersion } from '../../../base/kubernetes-version.ts';
import { builtInResources } from '../../../libraries/saved-state/saved-state.ts';
import { CheckError } from '../check-options.ts';
import { type Manifest, manifestExtension, readManifests } from './manifests.ts';

export interface Step {
  readonly name: string;
  readonly deletes: boolean;
  readonly objects: readonly Manifest[];
  /** The objects that drive the operator: the custom resources or, if no step has any, all objects but namespaces. */
  readonly primary: readonly Manifest[];
  /** Conditions in the syntax of `kubectl wait --for`. */
  readonly conditions: readonly { readonly condition: string; readonly object: Manifest }[];
}

const waitAnnotation = 'coxswain.io/wait-for';
const conditionSyntax = /^(?:condition=|jsonpath=|create$|delete$)/;

/** The operator's startup counts as the first step, because it may write too. */
const startup: Step = { name: 'startup', deletes: false, objects: [], primary: [], conditions: [] };

function stepFiles(target: string): readonly string[] {
  const stats = statSync(target, { throwIfNoEntry: false });
  if (stats === undefined) throw new CheckError(`--steps: ${target} does not exist`);
  if (!stats.isDirectory()) return [target];
  const names = readdirSync(target).filter((name) => manifestExtension.test(name));
  if (names.length === 0) throw new CheckError(`--steps: ${target} has no .yaml or .json files`);
  return names.sort((a, b) => a.localeCompare(b, 'en', { numeric: true })).map((name) => path.join(target, name));
}

function parseWaitFor(text: string, names: readonly string[]): { step?: string; condition: string } {
  if (conditionSyntax.test(text)) return { condition: text };
  const [, step = '', condition = ''] = /^([^:]*):(.*)$/.exec(text) ?? [];
  if (!conditionSyntax.test(condition))
    throw new CheckError(`--wait-for: "${text}" must be [STEP:]condition=NAME or [STEP:]jsonpath={PATH}=VALUE`);
  if (!names.includes(step)) throw new CheckError(`--wait-for: unknown step "${step}"; steps: ${names.join(', ')}`);
  return { step, condition };
}

/** Reads the steps in order, preceded by the startup. A file named NAME.delete.yaml deletes its objects. */
export function readSteps(target: string, waitFor: readonly string[]): readonly Step[] {
  const files = stepFiles(target).map((file) => {
    const stem = path.basename(file).replace(manifestExtension, '');
    const objects = readManifests(file);
    if (objects.length === 0) throw new CheckError(`--steps: ${file} has no objects`);
    return { name: stem.replace(/\.delete$/, ''), deletes: stem.endsWith('.delete'), objects };
  });
  const names = files.map(({ name }) => name);
  const repeated = [startup.name, ...names].find((name, index, all) => all.indexOf(name) !== index);
  if (repeated !== undefined) throw new CheckError(`--steps: two steps are named "${repeated}"; rename one file`);
  const flags = waitFor.map((text) => parseWaitFor(text, names));
  const builtIn = builtInResources(featuresOfVersion(newestKubernetesVersion));
  const isCustom = ({ apiVersion }: Manifest): boolean => builtIn.ofVersion(apiVersion) === undefined;
  const hasCustom = files.some(({ objects }) => objects.some(isCustom));
  const steps = files.map((file): Step => {
    const primary = file.objects.filter((object) => (hasCustom ? isCustom(object) : object.kind !== 'Namespace'));
    const fromFlags = flags.flatMap(({ step, condition }) => {
      if (step === undefined ? file.deletes : step !== file.name) return [];
      const targets = primary.length > 0 || step === undefined ? primary : file.objects;
      return targets.map((object) => ({ condition, object }));
    });
    const fromAnnotations = file.objects.flatMap((object) => {
      const condition = object.metadata.annotations?.[waitAnnotation];
      return condition === undefined || file.deletes ? [] : [{ condition, object }];
    });
    return { ...file, primary, conditions: [...fromFlags, ...fromAnnotations] };
  });
  return [startup, ...steps];
}
