import type { JsonObject } from '../../base/json.ts';
import type { RouteHandler } from './routes.ts';
import { methodNotAllowed } from '../contracts/api-error.ts';

/** The Kubernetes version whose API this server implements. */
export const gitVersion = 'v1.36.2';

/** Returns the server version for `kubectl version`. `commit` has 40 hexadecimal digits, `date` is RFC 3339. */
export function versionObject(build: {
  readonly commit: string;
  readonly date: string;
  readonly runtime: string;
}): JsonObject {
  return {
    major: '1',
    minor: '36',
    emulationMajor: '1',
    emulationMinor: '36',
    minCompatibilityMajor: '1',
    minCompatibilityMinor: '35',
    gitVersion,
    gitCommit: build.commit,
    gitTreeState: 'clean',
    buildDate: build.date,
    goVersion: build.runtime,
    compiler: 'node',
    platform: 'linux/amd64',
  };
}

export function versionEndpoint(object: JsonObject): RouteHandler {
  const body = JSON.stringify(object, undefined, 2);
  return {
    path: '/version',
    answer: ({ info }) => {
      if (info.method !== 'GET') throw methodNotAllowed();
      return Promise.resolve({ kind: 'bytes', status: 200, contentType: 'application/json', body });
    },
  };
}
