import assert from 'node:assert/strict';
import { startControlPlane } from '../../../../pkg/libraries/embedded/control-plane.ts';
import { kinds } from '../../../../pkg/generated/schema.ts';
import { mutateJson } from '../mutate.ts';
import { recordedObjects } from '../recorded-inputs.ts';
import { utf8, type Target } from '../target.ts';
import { jsonTokens } from './objects.ts';

function collectionOf(body: string): string | undefined {
  const [apiVersion, kind] = ['apiVersion', 'kind'].map((key) => new RegExp(`"${key}":"([^"]*)"`).exec(body)?.[1]);
  const row = kinds.find(
    ({ group, version, kind: name }) =>
      name === kind && (group === '' ? version : `${group}/${version}`) === apiVersion,
  );
  if (row?.plural === undefined) return undefined;
  return `${row.group === '' ? '/api' : '/apis'}/${apiVersion}${row.namespaced ? '/namespaces/default' : ''}/${row.plural}`;
}

/** The code behind the parsers: defaulting, admission, validation, field management and table columns. */
export async function apiServer(): Promise<Target> {
  const controlPlane = await startControlPlane({ controllers: ['serviceaccount-controller'], scheduler: false });
  const transport = controlPlane.transport('admin', 'system:masters');
  const send = async (method: string, path: string, type: string, body: string): Promise<string> => {
    const headers = { 'content-type': type, accept: 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json' };
    const response = await transport.send({ method, path, headers, body, signal: new AbortController().signal });
    let text = '';
    for await (const chunk of response.body) text += chunk;
    // As upstream, the API server reports some invalid input with status 500, but never a JavaScript error.
    const isUnexpected =
      /Cannot (read|convert|set|use)|is not (a function|iterable|defined)|call stack|Invalid (array|time|string)/;
    assert.ok(response.status < 500 || !isUnexpected.test(text), `${method} ${path}: ${text.slice(0, 300)}`);
    return response.status < 300 ? 'accepted' : ((JSON.parse(text) as { message?: string }).message ?? '');
  };
  const bodies = recordedObjects().map((object) => JSON.stringify(object));
  return {
    seeds: utf8(bodies.filter((body) => collectionOf(body) !== undefined)),
    tokens: jsonTokens,
    mutate: mutateJson,
    run(input) {
      const body = input.toString();
      const collection = collectionOf(body);
      if (collection === undefined) return 'no kind';
      const name = /"name":"([a-z0-9.-]+)"/.exec(body)?.[1];
      const query = '?dryRun=All&fieldManager=fuzz';
      return name === undefined || input.length % 2 === 0
        ? send('POST', collection + query, 'application/json', body)
        : send('PATCH', `${collection}/${name}${query}`, 'application/apply-patch+yaml', body);
    },
    close: () => controlPlane.stop(),
  };
}
