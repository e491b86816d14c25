import { isJsonObject, type JsonValue } from '../../base/json.ts';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import { Failure } from '../failure.ts';
import { yamlDocuments } from '../objects/yaml-documents.ts';
import type { ExtendedTerminal } from '../terminal.ts';
import { BuildError, during } from './build-error.ts';
import { Folder } from './directory.ts';
import { contentHash, generate } from './generate.ts';
import { type Kustomization, readKustomization } from './kustomization.ts';
import { renameReferences } from './name-references.ts';
import { patchResources, patchWithOperations } from './patch.ts';
import { idOf, idText, BuiltObject, type ResourceId, sameId } from './resource.ts';
import { addAnnotations, addLabels, addToNames, changeImages, moveToNamespace, setReplicas } from './transform.ts';

/** The objects of a folder with a kustomization, as YAML. Throws Failure in upstream's words. */
export async function buildKustomization(path: string, terminal: ExtendedTerminal): Promise<string> {
  try {
    const folder = await Folder.open(terminal, path);
    const kustomization = await readKustomization(folder, terminal.err);
    if (kustomization.kind === 'Component')
      throw new BuildError('this kubectl builds a component only as a part of a kustomization');
    const resources = await accumulate([], kustomization, { folder, warn: terminal.err });
    for (const resource of resources)
      if (resource.needsHash) {
        const hash = await contentHash(resource.object);
        resource.keepId();
        resource.metadata({ name: `${resource.id.name}-${hash}` });
      }
    renameReferences(resources);
    return inOrder(resources.filter(isSent), kustomization)
      .map(({ object }) => yamlText(object))
      .join('---\n');
  } catch (err) {
    if (err instanceof BuildError) throw new Failure(`error: ${err.message}`);
    throw err;
  }
}

interface Site {
  readonly folder: Folder;
  readonly warn: (line: string) => void;
}

/** Adds what a kustomization has, and changes all that is there then. */
async function accumulate(resources: BuiltObject[], kustomization: Kustomization, site: Site): Promise<BuiltObject[]> {
  const { folder } = site;
  const { resources: paths = [], bases = [], components = [], namespace = '' } = kustomization;
  await during('accumulating resources', async () => {
    for (const path of [...paths, ...bases]) await addFrom(path, resources, site);
  });
  await generate(resources, kustomization, folder);
  await during('accumulating components', async () => {
    for (const path of components) await addComponent(resources, path, site);
  });
  await patchResources(resources, kustomization, folder);
  if (namespace !== '') moveToNamespace(resources, namespace);
  addToNames(resources, kustomization.namePrefix ?? '', kustomization.nameSuffix ?? '');
  addLabels(resources, kustomization);
  addAnnotations(resources, kustomization.commonAnnotations ?? {});
  await patchWithOperations(resources, kustomization, folder);
  setReplicas(resources, kustomization);
  changeImages(resources, kustomization);
  return resources;
}

function append(resources: BuiltObject[], more: readonly BuiltObject[]): void {
  for (const resource of more) {
    if (resources.some(({ id }) => sameId(id, resource.id)))
      throw new BuildError(`may not add resource with an already registered id: ${idText(resource.id)}`);
    resources.push(resource);
  }
}

/** A path is tried as a file, then as a folder with a kustomization of its own. */
async function addFrom(path: string, resources: BuiltObject[], { folder, warn }: Site): Promise<void> {
  let fault: BuildError;
  try {
    const text = await during(`accumulating resources from '${path}'`, () => folder.read(path));
    const found = resourcesOf(text, path);
    await during(`merging resources from '${path}'`, async () => append(resources, found));
    return;
  } catch (err) {
    if (!(err instanceof BuildError) || err instanceof MalformedFile) throw err;
    fault = err;
  }
  await during(`accumulation err='${fault.message}'`, async () => {
    const below = await folder.folder(path);
    const kustomization = await during(`couldn't make target for path '${below.path}'`, () =>
      readKustomization(below, warn),
    );
    if (kustomization.kind === 'Component')
      throw new BuildError(`expected kind != 'Component' for path '${below.path}'`);
    const found = await during(`recursed accumulation of path '${below.path}'`, () =>
      accumulate([], kustomization, { folder: below, warn }),
    );
    await during(`recursed merging from path '${below.path}'`, async () => append(resources, found));
  });
}

async function addComponent(resources: BuiltObject[], path: string, { folder, warn }: Site): Promise<void> {
  const below = await folder.folder(path);
  const kustomization = await readKustomization(below, warn);
  if (kustomization.kind !== 'Component')
    throw new BuildError(
      `accumulateDirectory: ${JSON.stringify(`expected kind 'Component' for path '${below.path}' but got '${kustomization.kind}'`)}`,
    );
  await accumulate(resources, kustomization, { folder: below, warn });
}

/** It is a file, so nothing is said about folders. */
class MalformedFile extends BuildError {}

function resourcesOf(text: Uint8Array | string, path: string): readonly BuiltObject[] {
  const doing = `accumulating resources from '${path}'`;
  let documents: readonly JsonValue[];
  try {
    documents = yamlDocuments(text, path);
  } catch (err) {
    if (!(err instanceof Failure)) throw err;
    const reason = err.message.replace(/^.*?converting YAML to JSON: /, '');
    throw new MalformedFile(`${doing}: MalformedYAMLError: ${reason} in File: ${path}`);
  }
  return documents.flatMap(itemsOf).map((document) => {
    const { kind, name } = isJsonObject(document) ? idOf(document) : { kind: '', name: '' };
    if (!isJsonObject(document) || kind === '' || name === '')
      throw new MalformedFile(
        `${doing}: missing ${kind === '' ? 'Resource metadata' : 'metadata.name in object'} in ${path}`,
      );
    return new BuiltObject(document);
  });
}

function itemsOf(value: JsonValue): readonly JsonValue[] {
  if (!isJsonObject(value) || typeof value['kind'] !== 'string' || !value['kind'].endsWith('List')) return [value];
  return Array.isArray(value['items']) ? (value['items'] as readonly JsonValue[]).flatMap(itemsOf) : [value];
}

/** Objects for tools on this computer have an annotation that says so. */
function isSent(resource: BuiltObject): boolean {
  const local = resource.texts('annotations')['config.kubernetes.io/local-config'];
  return local === undefined || local === 'false';
}

const firstKinds =
  `Namespace ResourceQuota StorageClass CustomResourceDefinition ServiceAccount PodSecurityPolicy Role ClusterRole
  RoleBinding ClusterRoleBinding ConfigMap Secret Endpoints Service LimitRange PriorityClass PersistentVolume PersistentVolumeClaim
  Deployment StatefulSet CronJob PodDisruptionBudget`.split(/\s+/);
const lastKinds = ['MutatingWebhookConfiguration', 'ValidatingWebhookConfiguration'];

/** What others need comes before them, unless the kustomization says to keep its own order. */
function inOrder(resources: readonly BuiltObject[], { sortOptions }: Kustomization): readonly BuiltObject[] {
  const { order = sortOptions === undefined ? 'legacy' : '', legacySortOptions } = sortOptions ?? {};
  if (order !== 'legacy' && order !== 'fifo')
    throw new BuildError("the field 'sortOptions.order' must be one of [fifo, legacy]");
  if (order === 'fifo') {
    if (legacySortOptions === undefined) return resources;
    throw new BuildError(
      "the field 'sortOptions.legacySortOptions' is set but the selected sort order is 'fifo', not 'legacy'",
    );
  }
  const { orderFirst = [], orderLast = [] } = legacySortOptions ?? { orderFirst: firstKinds, orderLast: lastKinds };
  const rank = ({ kind }: ResourceId): number => {
    const last = orderLast.indexOf(kind);
    const first = orderFirst.indexOf(kind);
    return last >= 0 ? last + 1 : first >= 0 ? first - orderFirst.length : 0;
  };
  const key = ({ group, version, kind, namespace, name }: ResourceId): string =>
    `${group || '~G'}_${version || '~V'}_${kind}|${namespace || '~X'}|${name || '~N'}`;
  return [...resources].sort(({ id: a }, { id: b }) => rank(a) - rank(b) || (key(a) < key(b) ? -1 : 1));
}
