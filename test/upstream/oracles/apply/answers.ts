import { isDeepStrictEqual } from 'node:util';
import { ApplyError } from '../../../../pkg/api/apply/errors.ts';
import { applyConfiguration, trackUpdate, type WriteScope } from '../../../../pkg/api/apply/field-manager.ts';
import { metadataOf } from '../../../../pkg/api/meta/accessors.ts';
import { structuralOf } from '../../../../pkg/api/structural/schema.ts';
import { resourceShape } from '../../../../pkg/api/structural/shape.ts';
import type { JsonObject } from '../../../../pkg/base/json.ts';
import { awaited, runSliced } from '../../../../pkg/base/work.ts';
import type { Answers, KnownDifferences } from '../oracle.ts';

interface Write {
  /** The schemas of `spec`, by version. */
  readonly schemas: Readonly<Record<string, JsonObject>>;
  readonly live: JsonObject;
  readonly object: JsonObject & { readonly apiVersion: string };
  readonly manager: string;
  readonly operation: 'apply' | 'force' | 'update';
}

const now = '2021-01-01T00:00:00Z';

function scopeOf({ schemas, object: { apiVersion }, manager }: Write): WriteScope {
  const shapes = new Map(
    Object.entries(schemas).map(([version, spec]) => [
      `example.test/${version}`,
      resourceShape(structuralOf({ type: 'object', properties: { spec } })),
    ]),
  );
  const versions: WriteScope['versions'] = {
    shape: (version) => shapes.get(version),
    convert: (object, _, to) => awaited({ ...object, apiVersion: to }),
  };
  const shape = shapes.get(apiVersion) ?? {};
  return { kind: 'Thing', apiVersion, shape, versions, subresource: '', filter: undefined, manager, now };
}

function outcome(object: JsonObject, entries: readonly JsonObject[] = []): unknown {
  const managers = entries.map(({ manager, operation, apiVersion, time, fieldsV1 }) => [
    ([manager, operation, apiVersion] as string[]).join(' '),
    { time: time === undefined ? 'none' : time === now ? 'now' : 'earlier', fields: fieldsV1 },
  ]);
  return { spec: object['spec'] ?? null, managers: Object.fromEntries(managers) as unknown };
}

function apply(write: Write): unknown {
  const { live, object, operation } = write;
  const options = { force: operation === 'force', empty: { apiVersion: object.apiVersion, kind: 'Thing' } };
  try {
    const result = runSliced(applyConfiguration(scopeOf(write), live, object, options));
    return outcome(result.object ?? live, result.managedFields);
  } catch (err) {
    if (!(err instanceof ApplyError)) throw err;
    if (err.code !== 'conflict') return null;
    return { conflicts: err.causes.map(({ message, field }) => `${message}: ${field}`).sort() };
  }
}

function update(write: Write): unknown {
  const fields = { stored: metadataOf(write.live)['managedFields'], sent: undefined };
  return outcome(write.object, runSliced(trackUpdate(scopeOf(write), write.live, write.object, fields)));
}

export const answers: Answers = { apply, force: apply, update };

const withShortExponents = (value: unknown): unknown => JSON.parse(JSON.stringify(value).replaceAll('1e-07', '1e-7'));

export const knownDifferences: KnownDifferences = [
  {
    reason: 'Go writes 1e-07 in the path of a set item',
    applies: ({ want, got }) => isDeepStrictEqual(withShortExponents(want), withShortExponents(got)),
  },
];
