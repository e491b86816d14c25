import type Docker from 'dockerode';
import { createContainer } from './create-container.ts';
import { securityConfig } from './host-config.ts';
import type { Site } from './host-environment.ts';

/** Docker 20.10 on a machine where root lacks a capability. */
const refused = ['PERFMON', 'BPF', 'CHECKPOINT_RESTORE'];
const engine = {
  createContainer: ({ HostConfig }: Docker.ContainerCreateOptions) => {
    const name = refused.find((one) => HostConfig?.CapAdd?.includes(one));
    return name === undefined
      ? Promise.resolve(HostConfig)
      : Promise.reject(
          Object.assign(new Error('(HTTP code 400)'), {
            statusCode: 400,
            json: { message: `invalid CapAdd: unknown capability: "CAP_${name}"` },
          }),
        );
  },
} as unknown as Docker;

function create(site: Site, context: Parameters<typeof securityConfig>[0]): Promise<unknown> {
  return createContainer(engine, site, () => ({ HostConfig: securityConfig(context, site) }));
}

test('an older engine gives a privileged container all capabilities that it knows, and refuses others by name', async () => {
  const site = { missingCapabilities: ['SYS_RESOURCE'], unknownCapabilities: new Set(), devices: () => [] } as never;
  await expect(create(site, { capabilities: { add_capabilities: ['PERFMON'] } })).rejects.toMatchObject({
    statusCode: 400,
  });
  const { CapAdd: all } = (await create(site, { privileged: true })) as Docker.HostConfig;
  expect(all).toHaveLength(37);
  expect(all).toContain('SYS_ADMIN');
});
