import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { Failure } from '../failure.ts';
import { yamlDocuments } from '../objects/yaml-documents.ts';
import { BuildError } from './build-error.ts';
import type { KindField } from './fields.ts';
import type { Folder } from './directory.ts';

type Texts = Readonly<Record<string, string>>;

export interface Selector {
  readonly group?: string;
  readonly version?: string;
  readonly kind?: string;
  readonly name?: string;
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly annotationSelector?: string;
}
export interface PatchRule {
  readonly path?: string;
  readonly patch?: string;
  readonly target?: Selector;
  readonly options?: { readonly allowNameChange?: boolean; readonly allowKindChange?: boolean };
}
export interface GeneratorOptions {
  readonly labels?: Texts;
  readonly annotations?: Texts;
  readonly disableNameSuffixHash?: boolean;
  readonly immutable?: boolean;
}
export interface GeneratorRule {
  readonly name?: string;
  readonly namespace?: string;
  readonly behavior?: string;
  readonly literals?: readonly string[];
  readonly files?: readonly string[];
  readonly envs?: readonly string[];
  readonly env?: string;
  readonly options?: GeneratorOptions;
  /** Of a Secret. */
  readonly type?: string;
}
export interface ImageChange {
  readonly name: string;
  readonly newName?: string;
  readonly newTag?: string;
  readonly tagSuffix?: string;
  readonly digest?: string;
}
export interface LabelRule {
  readonly pairs?: Texts;
  readonly includeSelectors?: boolean;
  readonly includeTemplates?: boolean;
  readonly includeVolumeClaimTemplates?: boolean;
  readonly fields?: readonly KindField[];
}

export interface Kustomization {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: JsonObject;
  readonly resources?: readonly string[];
  readonly bases?: readonly string[];
  readonly components?: readonly string[];
  readonly namePrefix?: string;
  readonly nameSuffix?: string;
  readonly namespace?: string;
  readonly commonLabels?: Texts;
  readonly labels?: readonly LabelRule[];
  readonly commonAnnotations?: Texts;
  readonly patches?: readonly PatchRule[];
  readonly patchesStrategicMerge?: readonly string[];
  readonly patchesJson6902?: readonly PatchRule[];
  readonly images?: readonly ImageChange[];
  readonly imageTags?: readonly ImageChange[];
  readonly replicas?: readonly { readonly name: string; readonly count: number }[];
  readonly configMapGenerator?: readonly GeneratorRule[];
  readonly secretGenerator?: readonly GeneratorRule[];
  readonly generatorOptions?: GeneratorOptions;
  readonly sortOptions?: {
    readonly order?: string;
    readonly legacySortOptions?: { readonly orderFirst?: readonly string[]; readonly orderLast?: readonly string[] };
  };
}

type Shape = 'text' | 'texts' | 'map' | 'maps';
const shapes: Readonly<Record<keyof Kustomization, Shape>> = {
  apiVersion: 'text',
  kind: 'text',
  metadata: 'map',
  resources: 'texts',
  bases: 'texts',
  components: 'texts',
  namePrefix: 'text',
  nameSuffix: 'text',
  namespace: 'text',
  commonLabels: 'map',
  labels: 'maps',
  commonAnnotations: 'map',
  patches: 'maps',
  patchesStrategicMerge: 'texts',
  patchesJson6902: 'maps',
  images: 'maps',
  imageTags: 'maps',
  replicas: 'maps',
  configMapGenerator: 'maps',
  secretGenerator: 'maps',
  generatorOptions: 'map',
  sortOptions: 'map',
};

const fits: Readonly<Record<Shape, (value: JsonValue) => boolean>> = {
  text: (value) => typeof value === 'string',
  texts: (value) => Array.isArray(value) && value.every((item) => typeof item === 'string'),
  map: isJsonObject,
  maps: (value) => Array.isArray(value) && value.every(isJsonObject),
};

/** What only upstream's kustomize does. */
const elsewhere = new Set([
  'buildMetadata',
  'configurations',
  'crds',
  'generators',
  'helmChartInflationGenerator',
  'helmCharts',
  'helmGlobals',
  'openapi',
  'replacements',
  'transformers',
  'validators',
  'vars',
]);

/** Older members, and what took their place. */
const successors: Readonly<Record<string, string>> = {
  bases: 'resources',
  commonLabels: 'labels',
  imageTags: 'images',
  patchesJson6902: 'patches',
  patchesStrategicMerge: 'patches',
};

const fileNames = ['kustomization.yaml', 'kustomization.yml', 'Kustomization'];

/** Reads the kustomization of a folder. `warn` gets a line for each member that is out of use. Throws BuildError. */
export async function readKustomization(folder: Folder, warn: (line: string) => void): Promise<Kustomization> {
  const names = await folder.names();
  const [file, ...more] = fileNames.filter((name) => names.includes(name));
  if (file === undefined)
    throw new BuildError(
      `unable to find one of 'kustomization.yaml', 'kustomization.yml' or 'Kustomization' in directory '${folder.path}'`,
    );
  if (more.length > 0) throw new BuildError(`Found multiple kustomization files under: ${folder.path}\n`);
  const found = checked(documentOf(await folder.read(file)));
  for (const [old, present] of Object.entries(successors))
    if (Object.hasOwn(found, old))
      warn(
        `# Warning: '${old}' is deprecated. Please use '${present}' instead. Run 'kustomize edit fix' to update your Kustomization automatically.\n`,
      );
  const { kind = 'Kustomization', apiVersion, ...members } = found;
  if (Object.keys(members).length === 0) throw new BuildError('kustomization.yaml is empty');
  const version = `kustomize.config.k8s.io/${kind === 'Component' ? 'v1alpha1' : 'v1beta1'}`;
  const faults = [
    ...(['Kustomization', 'Component'].includes(kind) ? [] : ['kind should be Kustomization or Component']),
    ...([undefined, '', version].includes(apiVersion) ? [] : [`apiVersion for ${kind} should be ${version}`]),
  ];
  if (faults.length > 0)
    throw new BuildError(`Failed to read kustomization file under ${folder.path}:\n${faults.join('\n')}`);
  return { ...found, kind };
}

function documentOf(text: Uint8Array | string): JsonObject {
  try {
    const [document = {}] = yamlDocuments(text, 'kustomization');
    if (isJsonObject(document)) return document;
  } catch (err) {
    if (!(err instanceof Failure)) throw err;
    throw new BuildError(`invalid Kustomization: ${err.message.replace(/^.*?converting YAML to JSON: /, '')}`);
  }
  throw new BuildError('invalid Kustomization: json: cannot unmarshal into Go value of type types.Kustomization');
}

function checked(document: JsonObject): Kustomization {
  for (const [name, value] of Object.entries(document)) {
    if (elsewhere.has(name))
      throw new BuildError(
        `this kubectl builds no kustomization with "${name}": give it the output of "kustomize build" with -f`,
      );
    const shape = Object.hasOwn(shapes, name) ? shapes[name as keyof Kustomization] : undefined;
    if (shape === undefined) throw new BuildError(`invalid Kustomization: json: unknown field ${JSON.stringify(name)}`);
    if (value !== undefined && value !== null && !fits[shape](value))
      throw new BuildError(
        `invalid Kustomization: json: cannot unmarshal ${jsonKind(value)} into Go struct field Kustomization.${name}`,
      );
  }
  return Object.fromEntries(Object.entries(document).filter(([, value]) => value !== null)) as Kustomization;
}

const jsonKind = (value: JsonValue): string =>
  Array.isArray(value) ? 'array' : typeof value === 'boolean' ? 'bool' : typeof value;
