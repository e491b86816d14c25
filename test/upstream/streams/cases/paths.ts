/** Paths with empty and escaped segments, which generated clients send for empty arguments and those with a slash. */
import { type Case, httpCase } from './case.ts';

const paths = `
  /api/v1/namespaces//configmaps /api/v1/namespaces//configmaps/ /api/v1/namespaces//configmaps/fixture
  /api/v1/namespaces///configmaps /api/v1/namespaces//nodes /api/v1/namespaces//absent /api/v1/namespaces//
  /api/v1/namespaces//status /api/v1/namespaces//finalize /api/v1/namespaces//pods/running/status
  /api/v1/namespaces//pods/running/log /api/v1/namespaces//pods/running/exec /api/v1/namespaces//pods//status
  /api/v1/namespaces/streams%2Fconfigmaps /api/v1/namespaces/a%2Fb/configmaps /api/v1/namespaces/%73treams/configmaps
  /api/v1/namespaces/a%20b/configmaps /api/v1/namespaces/../configmaps /api/v1/namespaces/streams//configmaps
  /api/v1/nodes//status /api/v1//configmaps /api//v1/configmaps //api/v1/configmaps /api%2Fv1/configmaps
  /apis/apps/v1/namespaces//deployments /apis/apps/v1/namespaces//deployments/a/scale /apis/apps//deployments
  /apis/apps%2Fv1/deployments /apis//v1/namespaces/streams/configmaps /apis/apps/v1/namespaces/streams//a
  /apis/example.com/v1/namespaces//widgets /apis/example.com/v1/namespaces//widgets/a
  /apis/example.com/v1/namespaces/streams/widgets//status /apis/example.com/v1/namespaces/streams/widgets/a%2Fb
  /apis/example.com/v1/namespaces/streams/widgets/ /apis/example.com/v1//widgets /apis/example.com//widgets
  /apis/example.com/v1/namespaces//gadgets /apis/example.com/v1/namespaces//gadgets/a
  configmaps/ configmaps// configmaps//fixture configmaps/fixture/ configmaps/fixture%2F configmaps/a%2Fb
  configmaps/%66ixture configmaps/a%20b configmaps/a%25b configmaps/a%3Fb configmaps/. configmaps/..
  pods//log pods//status pods//exec pods//eviction pods/running%2Flog pods/running//log serviceaccounts//token`
  .trim()
  .split(/\s+/);

const object = {
  headers: { 'content-type': 'application/json' },
  body: '{"metadata":{"name":"fixture","namespace":"streams"}}',
};
const patch = { headers: { 'content-type': 'application/merge-patch+json' }, body: '{}' };
/** The message of the denial shows which attributes were authorized. */
const withoutPermissions = { headers: { 'impersonate-user': 'alice' } };

export const pathCases: readonly Case[] = [
  ...paths.flatMap((path) => [
    httpCase('GET', path),
    { ...httpCase('GET', path, withoutPermissions), name: `GET ${path} without permissions` },
    { ...httpCase('POST', `${path}?dryRun=All`, object), name: `POST ${path}` },
    { ...httpCase('PUT', `${path}?dryRun=All`, object), name: `PUT ${path}` },
    { ...httpCase('PATCH', `${path}?dryRun=All`, patch), name: `PATCH ${path}` },
    { ...httpCase('DELETE', `${path}?dryRun=All`), name: `DELETE ${path}` },
  ]),
  httpCase('GET', '/api/v1/namespaces//limitranges?watch=True&timeoutSeconds=1'),
  httpCase('GET', '/api/v1/watch/namespaces//limitranges?timeoutSeconds=1'),
];
