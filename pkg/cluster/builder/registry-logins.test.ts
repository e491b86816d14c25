import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { BuildRequest } from './build-request.ts';
import { withHostLogins } from './registry-logins.ts';

test('a build in a container gets the logins of its own images, and no others', async () => {
  const used = ['from.test', 'argument.test', 'copy.test', 'context.test', 'frontend.test'];
  const auths = Object.fromEntries([...used, 'other.test'].map((name) => [name, { username: 'u', password: name }]));
  const env = { HOME: temporaryDirectory('registry-logins-'), DOCKER_AUTH_CONFIG: JSON.stringify({ auths }) };
  const request: Partial<BuildRequest> = {
    dockerfile: `# syntax=frontend.test/a
ARG BASE=other.test/a
FROM $BASE
FROM from.test/a
COPY --from=copy.test/a / /`,
    buildArgs: ['BASE=argument.test/a'],
    namedContexts: [{ name: 'named', image: 'context.test/a' }],
  };
  const { logins = {} } = await withHostLogins(request as BuildRequest, env);
  expect(Object.keys(logins).sort()).toEqual(used.sort());
});
