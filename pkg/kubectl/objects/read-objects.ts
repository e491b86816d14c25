import { matchesLabels } from '../../api/selectors/label-selector.ts';
import type { Call } from '../command.ts';
import { Failure, Failures, isExpected, StatusError, throwAll } from '../failure.ts';
import { type Kind, versionOf } from '../server/kind.ts';
import { type KubeObject, objectName } from '../server/object.ts';
import { type ObjectLocation, type Query } from '../server/server.ts';
import { type NamedLocation, type ObjectChoice, chooseObjects, type ChoiceOptions } from './choose.ts';
import { notRegistered, typedObject, type Manifests } from './manifests.ts';

/** An object that a command line selects. */
export interface FoundObject extends NamedLocation {
  readonly object: KubeObject;
  /** The file that the object came from. */
  readonly file?: string;
}

export interface VisitOptions extends ChoiceOptions {
  /** Whether to use objects from files as written. By default they are fetched from the server. */
  readonly asWritten?: boolean;
  /** Whether to skip fetching named objects, which then have only a type and a name. */
  readonly byNameOnly?: boolean;
  /** Whether objects that do not exist are skipped. */
  readonly ignoresMissing?: boolean;
  /** Whether the first error ends the command. By default it continues with the other objects. */
  readonly stopsAtError?: boolean;
  /** Overrides how one object or a list is fetched. */
  readonly read?: (location: ObjectLocation) => Promise<KubeObject>;
  readonly list?: (location: ObjectLocation, query: Query) => Promise<readonly KubeObject[]>;
}

export interface CollectedObjects {
  readonly objects: readonly FoundObject[];
  /** The errors for the other objects. */
  readonly errors: readonly unknown[];
  /** Whether the command line names one object, and not a list that may have one item. */
  readonly isSingle: boolean;
}

export function isNotFoundStatus(err: unknown): err is StatusError {
  return err instanceof StatusError && err.is('NotFound');
}

export function isSingleChoice(choice: ObjectChoice): boolean {
  return choice.by === 'file' ? choice.isSingle : choice.by === 'name' && choice.locations.length === 1;
}

function checkNamespace({ flags, namespace: wanted }: Call, { namespace }: FoundObject): void {
  if (flags.isSet('namespace') && !flags.on('all-namespaces') && namespace !== undefined && namespace !== wanted)
    throw new Failure(
      `error: the namespace from the provided object ${JSON.stringify(namespace)} does not match the namespace ${JSON.stringify(wanted)}. You must pass '--namespace=${namespace}' to perform this operation.`,
    );
}

/**
 * Calls `use` for each selected object. Returns at most one error, nested as upstream prints it: the errors of single
 * objects, then one aggregate for files and lists.
 */
export async function visitChoice(
  call: Call,
  choice: ObjectChoice,
  use: (found: FoundObject) => Promise<void> | void,
  options: VisitOptions = {},
): Promise<readonly unknown[]> {
  const { server, flags } = call;
  const [ofObjects, ofSources]: [unknown[], unknown[]] = [[], []];
  const attempt = async (errors: unknown[], run: () => Promise<void> | void): Promise<void> => {
    try {
      await run();
    } catch (err) {
      if (options.ignoresMissing === true && isNotFoundStatus(err)) return;
      if (options.stopsAtError === true || !isExpected(err)) throw err;
      errors.push(err);
    }
  };
  const checked = (object: KubeObject): KubeObject => {
    const converted = options.typed === true ? typedObject(object) : object;
    if (converted === undefined) throw new Failure(`error: ${notRegistered(object)}`);
    return converted;
  };
  const read =
    options.read ?? (async (location: ObjectLocation) => checked(await server.get(location, options.subresource)));
  const listAll = async (location: ObjectLocation, query: Query): Promise<readonly KubeObject[]> => {
    const list = await server.list(location, query, flags.int('chunk-size'));
    // Upstream decodes the list first, so an unknown kind is an error even if the list is empty.
    checked({ apiVersion: list.apiVersion, kind: list.kind, metadata: {} });
    return (list.items ?? []).map(checked);
  };
  if (choice.by === 'name')
    for (const location of choice.locations)
      await attempt(ofObjects, async () => {
        const { kind, name } = location;
        const named = { apiVersion: versionOf(kind), kind: kind.kind, metadata: { name } };
        await use({ ...location, object: options.byNameOnly === true ? named : await read(location) });
      });
  else if (choice.by === 'list')
    for (const kind of choice.kinds)
      await attempt(ofSources, async () => {
        const { namespace, query } = choice;
        for (const object of await (options.list ?? listAll)({ kind, namespace }, query).catch(
          withListContext(kind, query),
        ))
          await attempt(ofObjects, () =>
            use({ kind, object, name: objectName(object), namespace: object.metadata.namespace }),
          );
      });
  else {
    const visitFile = async (entries: Manifests['files'][number]): Promise<void> => {
      for await (const entry of entries)
        await attempt(ofSources, async () => {
          if (entry instanceof Failure) throw entry;
          const isLatest = options.asWritten !== true && !flags.on('local') && entry.name !== '';
          const found = isLatest ? { ...entry, object: await read(entry) } : entry;
          if (!matchesLabels(choice.selector, found.object.metadata.labels)) return;
          await attempt(ofObjects, () => {
            checkNamespace(call, found);
            return use(found);
          });
        });
    };
    // As in upstream, `stopsAtError` ends only the file that has the error.
    throwAll((await errorsOfEach(choice.files, visitFile)).slice(0, 1));
  }
  const errors = [...ofObjects, ...(ofSources.length > 0 ? [new Failures(ofSources)] : [])];
  return errors.length > 1 ? [new Failures(errors)] : errors;
}

/** Calls `use` for each object that the command line names, and returns their number. Throws errors at the end. */
export async function forEachObject(
  call: Call,
  use: (found: FoundObject) => Promise<void> | void,
  options: VisitOptions = {},
): Promise<number> {
  let count = 0;
  const counted = (found: FoundObject): Promise<void> | void => {
    count++;
    return use(found);
  };
  throwAll(await visitChoice(call, await chooseObjects(call, options), counted, options));
  return count;
}

/** Fetches all selected objects before any of them is processed. */
export async function collectObjects(call: Call, options: VisitOptions = {}): Promise<CollectedObjects> {
  const choice = await chooseObjects(call, options);
  const objects: FoundObject[] = [];
  const errors = await visitChoice(call, choice, (found) => void objects.push(found), options);
  return { objects, errors, isSingle: isSingleChoice(choice) };
}

/** Like `collectObjects`, but throws unless every object can be read. */
export async function allObjects(call: Call, options: VisitOptions = {}): Promise<readonly FoundObject[]> {
  const { objects, errors } = await collectObjects(call, options);
  throwAll(errors);
  return objects;
}

/** Runs `use` for each item, and returns the errors. */
export async function errorsOfEach<T>(
  items: readonly T[],
  use: (item: T) => Promise<void>,
): Promise<readonly unknown[]> {
  const errors: unknown[] = [];
  for (const item of items)
    await use(item).catch((err: unknown) => {
      if (!isExpected(err)) throw err;
      errors.push(err);
    });
  return errors;
}

/** Returns an error handler that names the failed list request, as upstream's client does. */
export function withListContext(
  kind: Kind,
  { labelSelector = '', fieldSelector = '' }: Query,
): (err: unknown) => never {
  return (err) => {
    if (!(err instanceof StatusError) || !(err.is('BadRequest') || err.is('NotFound'))) throw err;
    const subject = JSON.stringify(`${kind.group}/${kind.version}, Resource=${kind.plural}`);
    const found =
      labelSelector === '' && fieldSelector === ''
        ? `Unable to list ${subject}`
        : `Unable to find ${subject} that match label selector ${JSON.stringify(labelSelector)}, field selector ${JSON.stringify(fieldSelector)}`;
    throw new StatusError({ ...err.status, message: `${found}: ${err.message}` });
  };
}
