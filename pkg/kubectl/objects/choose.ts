import { type Requirement, SelectorError } from '../../api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../api/selectors/parse-label-selector.ts';
import { validationOf } from '../changes/write-requests.ts';
import type { Call } from '../command.ts';
import { Failure } from '../failure.ts';
import type { Kind } from '../server/kind.ts';
import type { Query } from '../server/server.ts';
import { type ManifestOptions, type Manifests, readManifests } from './manifests.ts';

export interface NamedLocation {
  readonly kind: Kind;
  readonly namespace: string | undefined;
  readonly name: string;
}

/** The objects that a command line selects. */
export type ObjectChoice =
  | ({ readonly by: 'file'; readonly selector: readonly Requirement[] } & Manifests)
  | { readonly by: 'name'; readonly locations: readonly NamedLocation[] }
  | {
      readonly by: 'list';
      readonly kinds: readonly Kind[];
      readonly namespace: string | undefined;
      readonly query: Query;
    };

export interface ChoiceOptions extends ManifestOptions {
  /** The arguments that name objects. Defaults to all positional arguments. */
  readonly args?: readonly string[];
  /** Whether a resource type without names selects all its objects, as in `get`. */
  readonly kindMeansAll?: boolean;
  readonly allNamespaces?: boolean;
  /** Whether --selector and --all select objects. Defaults to true. */
  readonly selects?: boolean;
  readonly subresource?: string | undefined;
}

const nothingNamed = `error: You must provide one or more resources by argument or filename.
Example resource specifications include:
   '-f rsrc.yaml'
   '--filename=rsrc.json'
   '<resource> <name>'
   '<resource>'`;

const nothingLocal = `error: you must specify resources by --filename when --local is set.
Example resource specifications include:
   '-f rsrc.yaml'
   '--filename=rsrc.json'`;

/** Returns the `rejectIf` rules for commands that have --all. */
export function allWithSelector({ flags }: Call): readonly (readonly [boolean, string])[] {
  return ['selector', 'field-selector'].map((name) => [
    flags.on('all') && flags.has(name),
    `cannot set --all and --${name} at the same time`,
  ]);
}

/** Throws Failure with upstream's message if the arguments are invalid. */
export async function chooseObjects(call: Call, options: ChoiceOptions = {}): Promise<ObjectChoice> {
  const { flags } = call;
  const args = multiplied(options.args ?? flags.args);
  const pairs = pairsOf(args);
  const selector = options.selects === false ? '' : flags.text('selector', '').trim();
  const fieldSelector = flags.text('field-selector', '').trim();
  const all = flags.on('all');
  if (flags.on('local') && args.length > 0) throw new Failure(nothingLocal);
  if (flags.hasFiles) return byFile(call, args, pairs, selector, options);
  const selects =
    (all && (call.command === 'delete' || (pairs === undefined && args.length === 1))) ||
    selector !== '' ||
    fieldSelector !== '';
  if (selects || (options.kindMeansAll === true && pairs === undefined && args.length === 1))
    return byList(call, args, pairs, { labelSelector: selector, fieldSelector }, options);
  const namespace = options.allNamespaces === true ? undefined : call.namespace;
  const location = (kind: Kind, name: string): NamedLocation => {
    if (kind.namespaced && namespace === undefined)
      throw new Failure('error: a resource cannot be retrieved by name across all namespaces');
    return { kind, name, namespace: kind.namespaced ? namespace : undefined };
  };
  if (pairs !== undefined) {
    const locations: NamedLocation[] = [];
    for (const [type, name] of pairs) locations.push(location(await call.server.kind(type), name));
    return { by: 'name', locations };
  }
  const [type, ...names] = args;
  if (type === undefined) throw new Failure(nothingNamed);
  const kinds = await kindsNamed(call, type);
  if (names.length === 0) throw new Failure('error: resource(s) were provided, but no name was specified');
  if (kinds.length > 1) throw new Failure('error: you must specify only one resource');
  return { by: 'name', locations: kinds.flatMap((kind) => names.map((name) => location(kind, name))) };
}

async function byFile(
  call: Call,
  args: readonly string[],
  pairs: Pairs | undefined,
  selector: string,
  options: ManifestOptions,
): Promise<ObjectChoice> {
  if (options.validates === true) validationOf(call);
  const manifests = await readManifests(call, options);
  if (pairs !== undefined)
    throw new Failure('error: resource/name arguments cannot be provided when a path is specified');
  if (args.length > 0)
    throw new Failure(
      'error: when paths, URLs, or stdin is provided as input, you may not specify resource arguments as well',
    );
  try {
    return { by: 'file', ...manifests, selector: parseLabelSelector(selector) };
  } catch (err) {
    if (!(err instanceof SelectorError)) throw err;
    throw new Failure(`error: the provided selector ${JSON.stringify(selector)} is not valid: ${err.message}`);
  }
}

async function byList(
  call: Call,
  args: readonly string[],
  pairs: Pairs | undefined,
  query: Query,
  { allNamespaces, subresource }: ChoiceOptions,
): Promise<ObjectChoice> {
  if (pairs !== undefined)
    throw new Failure('error: selectors and the all flag cannot be used when passing resource/name arguments');
  if (args.length > 1) throw new Failure('error: name cannot be provided when a selector is specified');
  if (args[0] === undefined) throw new Failure('error: at least one resource must be specified to use a selector');
  if (subresource !== undefined)
    throw new Failure('error: subresource cannot be used when bulk resources are specified');
  const kinds = await kindsNamed(call, args[0]);
  return { by: 'list', kinds, namespace: allNamespaces === true ? undefined : call.namespace, query };
}

/** Resolves a list such as `pods,svc`, or a category such as `all`, without duplicates. */
export async function kindsNamed({ server }: Pick<Call, 'server'>, types: string): Promise<readonly Kind[]> {
  const found: Kind[] = [];
  for (const type of types.split(',')) {
    const served = await server.kinds();
    const category = served.filter(({ categories, verbs }) => categories.includes(type) && verbs.includes('list'));
    const first = category.filter(
      (kind) => category.find(({ group, plural }) => group === kind.group && plural === kind.plural) === kind,
    );
    found.push(...(first.length > 0 ? first : [await server.kind(type)]));
  }
  return found.filter((kind, index) => found.indexOf(kind) === index);
}

type Pairs = readonly (readonly [type: string, name: string])[];

/** Expands `pods,svc web` to pods/web and svc/web. */
function multiplied(args: readonly string[]): readonly string[] {
  const [first = '', ...names] = args;
  const types = [...new Set(first.split(','))];
  return names.length > 0 && types.length > 1 ? types.flatMap((type) => names.map((name) => `${type}/${name}`)) : args;
}

/** Parses `pod/a svc/b`. Returns undefined if no argument has a slash. */
function pairsOf(args: readonly string[]): Pairs | undefined {
  const slashes = args.filter((arg) => arg.includes('/')).length;
  if (slashes === 0) return undefined;
  if (slashes !== args.length)
    throw new Failure(
      "error: there is no need to specify a resource type as a separate argument when passing arguments in resource/name form (e.g. 'kubectl get resource/<resource_name>' instead of 'kubectl get resource resource/<resource_name>'",
    );
  return args.map((arg) => {
    const [type = '', name = '', ...more] = arg.split('/');
    if (more.length > 0) throw new Failure('error: arguments in resource/name form may not have more than one slash');
    if (type === '' || name === '' || type.includes(','))
      throw new Failure('error: arguments in resource/name form must have a single resource and name');
    return [type, name];
  });
}
