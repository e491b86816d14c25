import { mediaTypeLists, querySets } from './parameters.ts';
import { type Operation, groupTitle, groupVersionPath } from './operations.ts';

const meta = 'io.k8s.apimachinery.pkg.apis.meta.v1';

function document(
  path: string,
  id: string,
  response: string | undefined,
  produces: readonly string[],
  consumes = produces,
): Operation {
  return {
    path,
    method: 'get',
    id,
    query: querySets.none,
    codes: response === undefined ? [] : [200],
    ...(response !== undefined && { response }),
    consumes,
    produces,
  };
}

/** Returns the operations of the index documents that belong to no group, by index path. */
export function rootOperations(): ReadonlyMap<string, readonly Operation[]> {
  const { none, json, jwks, discovery } = mediaTypeLists;
  const issuer = 'getServiceAccountIssuerOpenID';
  return new Map([
    [
      '.well-known/openid-configuration',
      [document('/.well-known/openid-configuration/', `${issuer}Configuration`, 'string', json, none)],
    ],
    ['api', [document('/api/', 'getCoreAPIVersions', `${meta}.APIVersions`, discovery)]],
    ['apis', [document('/apis/', 'getAPIVersions', `${meta}.APIGroupList`, discovery)]],
    [
      'logs',
      [
        document('/logs/', 'logFileListHandler', undefined, none),
        document('/logs/{logpath}', 'logFileHandler', undefined, none),
      ],
    ],
    ['openid/v1/jwks', [document('/openid/v1/jwks/', `${issuer}Keyset`, 'string', jwks, none)]],
    ['version', [document('/version/', 'getCodeVersion', 'io.k8s.apimachinery.pkg.version.Info', json)]],
  ]);
}

/** Returns the operation GET /apis/GROUP/. */
export function groupOperation(group: string): Operation {
  return document(`/apis/${group}/`, `get${groupTitle(group)}APIGroup`, `${meta}.APIGroup`, mediaTypeLists.discovery);
}

/** Returns the operation that lists the resources of a group and version. */
export function resourcesOperation(group: string, version: string): Operation {
  const title = groupTitle(group) + version.charAt(0).toUpperCase() + version.slice(1);
  return document(
    `${groupVersionPath(group, version)}/`,
    `get${title}APIResources`,
    `${meta}.APIResourceList`,
    mediaTypeLists.objects,
  );
}
