import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { at } from '../../../../pkg/api/behavior.ts';
import { withMetadata, withSpec } from '../../../../pkg/api/strategy.ts';
import { readYamlDocuments } from '../../../../pkg/api/yaml/read-yaml.ts';
import { isJsonObject, jsonObjects, type JsonObject } from '../../../../pkg/base/json.ts';
import { OptionError } from '../../../../pkg/base/option-error.ts';
import type { Kind } from '../generate/catalog.ts';
import type { Schema } from '../generate/schemas.ts';
import { canBeStored, keepsIdentity, subjectOf } from '../generate/subjects.ts';
import { walk } from '../generate/walk.ts';
import type { CaseContext, Part } from '../part.ts';
import { caseName, post, type Step } from '../step.ts';
import { definitions } from './custom-resources.ts';

function readManifests(directory: string): readonly JsonObject[] {
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new OptionError(`MANIFESTS must be a directory, but ${directory} is not`);
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((file) => /\.ya?ml$/.test(file));
  const documents = files.sort().flatMap((file) => [...readYamlDocuments(readFileSync(path.join(directory, file)))]);
  const objects = documents.filter(isJsonObject).filter((each) => at(each, 'metadata', 'name') !== undefined);
  if (objects.length === 0) throw new OptionError(`${directory} has no manifests`);
  return objects;
}

/** Creates the object's CRD in a group of this case, without its conversion webhook. */
async function defineKind(
  { send }: CaseContext,
  object: JsonObject,
  all: readonly JsonObject[],
): Promise<Kind | undefined> {
  const [given, name] = String(object['apiVersion']).split('/');
  const crd = all.find(
    (each) => at(each, 'spec', 'group') === given && at(each, 'spec', 'names', 'kind') === object['kind'],
  );
  const version = jsonObjects(at(crd, 'spec', 'versions')).find((each) => each['name'] === name && each['served']);
  if (crd === undefined || version === undefined) return undefined;
  const group = `${caseName}.example.test`;
  const resource = String(at(crd, 'spec', 'names', 'plural'));
  const body = withSpec({ ...crd, metadata: { name: `${resource}.${group}` } }, { group, conversion: undefined });
  if (!(await send(post(definitions, body))).isAccepted) return undefined;
  await send({ method: 'GET', path: `/apis/${group}/${name}/${resource}`, until: 200 });
  return {
    apiVersion: `${group}/${name}`,
    kind: String(object['kind']),
    resource,
    isNamespaced: at(crd, 'spec', 'scope') === 'Namespaced',
    subresources: [],
    schema: at(version, 'schema', 'openAPIV3Schema') as Schema,
    seeds: [],
  };
}

/** Applies an object from the YAML files below a directory twice, and mutates it in dry runs. */
export function manifestsIn(directory: string): Part {
  const all = readManifests(directory);
  return {
    name: 'manifests',
    share: 1,
    concurrency: 4,
    attemptsMax: 15,
    async generate(context) {
      const object = context.dice.pick(all);
      const builtIn = context.catalog.kinds.find(
        (each) => each.apiVersion === object['apiVersion'] && each.kind === object['kind'],
      );
      const kind = builtIn ?? (await defineKind(context, object, all));
      // Every case must count as a request, or a directory without known kinds would never end the part.
      if (kind === undefined) return void (await context.send({ method: 'GET', path: '/api/v1/namespaces/absent' }));
      const name = canBeStored(kind) ? caseName : String(at(object, 'metadata', 'name'));
      const body = withMetadata({ ...object, apiVersion: kind.apiVersion }, { name, namespace: undefined });
      const { collection } = subjectOf(kind, body, /Quota|LimitRange/.test(kind.kind) ? 'quotas' : 'plain');
      const apply: Step = { method: 'PATCH', patch: 'apply', path: `${collection}/${name}?fieldManager=a`, body };
      const request = { ...apply, path: `${apply.path}&dryRun=All` };
      for (const step of canBeStored(kind) ? [apply, apply] : [request]) await context.send(step);
      await walk(context, { schema: kind.schema, start: body, request, length: 10, isAllowed: keepsIdentity });
    },
  };
}
