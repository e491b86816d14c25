import type { Features } from '../../api/features/features.ts';
import { DecodeError } from '../../api/decode/errors.ts';
import { parsedValue } from '../../api/decode/json-text.ts';
import { withEmptyFields } from '../../api/decode/empty-fields.ts';
import { sameMeaning } from '../../api/same-meaning.ts';
import type { JsonObject, JsonValue } from '../../base/json.ts';
import type { GroupVersionKind } from '../../generated/types/meta-v1.ts';
import type { AdmissionAttributes } from '../contracts/admission-plugin.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { internalError, notFound, resourceName } from '../contracts/api-error.ts';
import { withKind } from '../objects/decode.ts';
import { setDefaults } from '../objects/write-steps.ts';
import { toServed, toStored } from '../resources/conversion.ts';
import { asEncoded, builtInSchema } from '../resources/kind-schema.ts';
import { subresourceRow, type ResourceTable, type ServedResource } from '../resources/served-resource.ts';
import { typeNameOf } from '../../api/codec/find-type.ts';
import { userInfo } from '../contracts/user.ts';
import type { Storage } from '../storage/storage.ts';
import { scaleOf } from '../objects/scale-of.ts';

/** The resource that a request is evaluated as: its own, or an equivalent version that a rule lists. */
export interface ReviewedResource {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  /** Absent for resources that are no longer served. */
  readonly served: ServedResource | undefined;
}

/** The object under review, in one API version. */
export interface View {
  readonly object: JsonObject | undefined;
  readonly oldObject: JsonObject | undefined;
}

interface LastPatch {
  /** In the version that was patched, without defaults. */
  readonly result: JsonObject;
  /** Also true if defaults have undone the change. */
  readonly isChange: boolean;
}

export interface ReviewedRequestDeps {
  readonly storage: Storage;
  readonly table: ResourceTable;
}

const equivalentsOf = new WeakMap<
  ServedResource,
  { readonly revision: number; readonly others: readonly ReviewedResource[] }
>();

/**
 * A request as webhooks and policies see it: in their requested version, with its namespace. All values are computed
 * lazily.
 */
export class ReviewedRequest {
  readonly attributes: AdmissionAttributes;
  readonly own: ReviewedResource;
  readonly patch: LastPatch | undefined;
  readonly features: Features;
  readonly #deps: ReviewedRequestDeps;
  #namespace: Promise<JsonObject> | undefined;
  readonly #views = new Map<ReviewedResource, Promise<View>>();
  constructor(attributes: AdmissionAttributes, deps: ReviewedRequestDeps, patch?: LastPatch) {
    const { group, version, resource } = attributes;
    this.attributes = attributes;
    this.patch = patch;
    this.features = deps.table.features;
    this.#deps = deps;
    this.own = { group, version, resource, served: deps.table.find(group, version, resource) };
  }

  /** Returns the resources that serve the same objects in other versions or groups. */
  equivalents(): readonly ReviewedResource[] {
    const { served } = this.own;
    if (served === undefined) return [];
    const { table } = this.#deps;
    const known = equivalentsOf.get(served);
    if (known?.revision === table.revision) return known.others;
    const others = table
      .all()
      .filter((other) => other !== served && other.resource === served.resource && sameStore(other, served))
      .map(
        (other): ReviewedResource => ({
          group: other.group,
          version: other.version,
          resource: other.resource,
          served: other,
        }),
      );
    equivalentsOf.set(served, { revision: table.revision, others });
    return others;
  }

  /** Returns the kind of the object under review: subresources have kinds of their own. */
  kindOf({ group, version, served }: ReviewedResource): GroupVersionKind {
    const { subresource } = this.attributes;
    const row = served === undefined || subresource === '' ? undefined : subresourceRow(served, subresource);
    const kind = row?.kind ?? served?.kind ?? this.attributes.kind;
    return row === undefined || row.version === ''
      ? { group, version, kind }
      : { group: row.group, version: row.version, kind };
  }

  /** Returns the AdmissionRequest without its uid and objects. */
  request(match: ReviewedResource): JsonObject {
    const { attributes, own } = this;
    const { subresource, namespace, operation, user, dryRun } = attributes;
    const name = attributes.name;
    const place = subresource === '' ? {} : { subResource: subresource };
    return {
      kind: kindObject(this.kindOf(match)),
      resource: resourceObject(match),
      ...place,
      requestKind: kindObject(this.kindOf(own)),
      requestResource: resourceObject(own),
      ...(subresource === '' ? {} : { requestSubResource: subresource }),
      ...(name === '' ? {} : { name }),
      ...(namespace === '' ? {} : { namespace }),
      operation,
      userInfo: userInfo(user),
      dryRun,
      options: attributes.options ?? null,
    };
  }

  /** Throws 404 when the namespace does not exist. */
  namespace(name: string): Promise<JsonObject> {
    return (this.#namespace ??= this.#findNamespace(name));
  }

  async #findNamespace(name: string): Promise<JsonObject> {
    for (const match of ['any', 'latest'] as const) {
      const stored = await this.#deps.storage.get(storedAt('', 'namespaces'), { namespace: '', name }, { match });
      if (stored !== undefined) return stored.object;
    }
    throw notFound(resourceName('', 'namespaces'), name);
  }

  view(match: ReviewedResource): Promise<View> {
    return this.#views.getOrInsertComputed(match, () => this.#view(match));
  }

  async #view(match: ReviewedResource): Promise<View> {
    const { object, oldObject, decoding } = this.attributes;
    const { served } = match;
    const last = this.patch?.result;
    // Upstream does not convert the object between two patches of the same version.
    const isKept = served?.convertible === true && last?.['apiVersion'] === served.apiVersion;
    return {
      object: isKept ? asEncoded(served.schema, last, decoding?.emptyFields) : await this.#show(object, match),
      oldObject: await this.#show(oldObject, match),
    };
  }

  async #show(object: JsonObject | undefined, match: ReviewedResource): Promise<JsonObject | undefined> {
    const { served } = this.own;
    if (object === undefined || served === undefined || match.served === undefined || object['kind'] !== served.kind)
      return object;
    if (this.attributes.subresource === 'scale') return scaleOf(object, served.custom?.scale);
    if (served.custom !== undefined) return convert(object, served, match.served);
    const { rounds, decoding, subresource } = this.attributes;
    const shown = toServed(served, object);
    if (object !== this.attributes.object) return convert(shown, served, match.served);
    // Until it is prepared, the new object lacks the nulls that upstream writes for some absent fields.
    const whole = rounds === undefined ? shown : asEncoded(served.schema, shown, decoding?.emptyFields);
    const empty = decoding?.emptyFields?.filter(({ isShown }) => isShown && subresource === '');
    return convert(withEmptyFields(whole, empty), served, match.served);
  }

  /**
   * Returns the subject with a modified object, given in the version of `match`. Throws 500 when it is not a valid
   * object of its kind.
   */
  async changed(match: ReviewedResource, patched: JsonObject): Promise<ReviewedRequest> {
    const object = await this.#accept(match, patched);
    const isChange = !sameMeaning(object, this.attributes.object) || lacks(patched, (await this.view(match)).object);
    return new ReviewedRequest({ ...this.attributes, object }, this.#deps, { result: patched, isChange });
  }

  async #accept(match: ReviewedResource, patched: JsonObject): Promise<JsonObject> {
    const { served } = this.own;
    const original = this.attributes.object;
    if (served === undefined || match.served === undefined || original === undefined) return patched;
    if (original['kind'] !== served.kind) return this.#decoded(this.kindOf(match), patched);
    const reviewed = match.served;
    const { object, emptyFields } = decode(() => reviewed.schema.decode(parsedValue(patched), { isUnpruned: true }));
    if (this.attributes.decoding !== undefined) this.attributes.decoding.emptyFields = emptyFields;
    const back = await convert(withKind(object, reviewed), reviewed, served);
    return setDefaults(served, served.custom === undefined ? toStored(served, back) : back);
  }

  #decoded({ group, version, kind }: GroupVersionKind, patched: JsonObject): JsonObject {
    const typeName = typeNameOf(group, version, kind);
    return typeName === undefined
      ? patched
      : decode(() =>
          withKind(builtInSchema(typeName, this.#deps.table.features).decode(parsedValue(patched)).object, {
            group,
            version,
            kind,
          }),
        );
  }
}

/** Reports whether a value of `before` is now absent or zero. */
function lacks(after: JsonValue | undefined, before: JsonValue | undefined): boolean {
  if (typeof before !== 'object' || before === null) return Boolean(before) && !after;
  return Object.entries(before).some(([key, value]) => lacks((after as JsonObject | undefined)?.[key], value));
}

function decode<T>(run: () => T): T {
  try {
    return run();
  } catch (err) {
    if (err instanceof DecodeError) throw internalError(err.message);
    throw err;
  }
}

function sameStore(a: ServedResource, b: ServedResource): boolean {
  return a.storage === undefined || b.storage === undefined
    ? a.group === b.group && a.storage === b.storage
    : a.storage.prefix === b.storage.prefix;
}

/** Converts between two versions of one kind. */
async function convert(object: JsonObject, from: ServedResource, to: ServedResource): Promise<JsonObject> {
  if (from === to) return object;
  const [reader, writer] = [to.storage?.translator, from.storage?.translator];
  if (reader !== undefined && writer !== undefined)
    return (await reader.fromStored([await writer.toStored(object)]))[0] ?? object;
  const shown = toServed(to, toStored(from, object));
  return to.convertible || from.convertible ? to.schema.canonical(shown) : shown;
}

function kindObject({ group, version, kind }: GroupVersionKind): JsonObject {
  return { group, version, kind };
}

function resourceObject({ group, version, resource }: ReviewedResource): JsonObject {
  return { group, version, resource };
}
