import type { JsonObject } from '../../../../pkg/base/json.ts';
import type { Kind } from '../generate/catalog.ts';
import { customSchema } from '../generate/custom-schemas.ts';
import { withValueAt } from '../generate/paths.ts';
import { subjectOf, type Subject } from '../generate/subjects.ts';
import { walk } from '../generate/walk.ts';
import { tableType, Writes } from '../generate/writes.ts';
import type { CaseContext, Part } from '../part.ts';
import { caseName, post, type Step } from '../step.ts';
import { clientConfig } from '../webhook.ts';

export const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

const group = `${caseName}.example.test`;
const half = { type: 'object', properties: { replicas: { type: 'integer' } } };
const scale = { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' };
const conversion = {
  strategy: 'Webhook',
  webhook: { conversionReviewVersions: ['v1'], clientConfig: clientConfig('convert') },
};

/** The first version is the stored one. */
function definitionOf(schemas: readonly JsonObject[], spec: JsonObject, version: JsonObject): JsonObject {
  const versions = schemas.map((openAPIV3Schema, index) => ({
    name: `v${index + 1}`,
    served: true,
    storage: index === 0,
    schema: { openAPIV3Schema },
    ...version,
  }));
  const names = { plural: 'things', kind: 'Thing' };
  return { metadata: { name: `things.${group}` }, spec: { group, scope: 'Cluster', names, versions, ...spec } };
}

/** Adds generated properties to a schema, and keeps those that both servers accept. */
async function grow(context: CaseContext, start: JsonObject, count: number): Promise<JsonObject> {
  let schema = start;
  for (let index = 0; index < count; index++) {
    const path = ['properties', index % 4 === 3 ? 'status' : 'spec', 'properties', `p${index}`];
    const next = withValueAt(schema, path, customSchema(context));
    const { isAccepted } = await context.send(post(`${definitions}?dryRun=All`, definitionOf([next], {}, {})));
    if (isAccepted) schema = next;
  }
  return schema;
}

/** Generates a CRD with one or two versions, and writes an object of it in each. */
export const customResources: Part = {
  name: 'crds',
  share: 10,
  concurrency: 6,
  attemptsMax: 12,
  async generate(context) {
    const { dice, send } = context;
    const schemas = [await grow(context, { type: 'object', properties: { spec: half, status: half } }, 8)];
    if (dice.chance(0.5)) schemas.push(await grow(context, schemas[0] as JsonObject, dice.pick([0, 2])));
    const subresources = dice.some({ status: {}, scale }, 0.5);
    const type = dice.pick(['string', 'integer', 'number', 'boolean', 'date']);
    const version = { subresources, additionalPrinterColumns: [{ name: 'A', type, jsonPath: '.spec.p0' }] };
    const spec = { ...dice.some({ scope: 'Namespaced' }, 0.5), ...dice.some({ conversion }, 0.4) };
    if (!(await send(post(definitions, definitionOf(schemas, spec, version)))).isAccepted) return;
    const subjects = schemas.map((schema, index): Subject => {
      const identity = { apiVersion: `${group}/v${index + 1}`, kind: 'Thing' };
      const kind: Kind = {
        ...identity,
        resource: 'things',
        isNamespaced: 'scope' in spec,
        subresources: Object.keys(subresources),
        schema,
        seeds: [],
      };
      return subjectOf(kind, { ...identity, metadata: { name: caseName }, spec: {} }, 'plain');
    });
    for (const subject of subjects) await send({ method: 'GET', path: subject.collection, until: 200 });
    for (const subject of [...subjects, dice.pick(subjects)]) {
      // Upstream delays a POST to a new CRD by two seconds, but not an apply.
      const request: Step = { method: 'PATCH', patch: 'apply', path: `${subject.item}?dryRun=All&fieldManager=a` };
      const seed = await walk(context, { schema: subject.kind.schema, start: subject.seed, request, length: 15 });
      await new Writes(context, { ...subject, seed }).send(25);
      await send({ method: 'GET', path: dice.pick(subjects).collection, accept: dice.pick([undefined, tableType]) });
    }
  },
};
