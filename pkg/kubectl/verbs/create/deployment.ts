import { randomName, SystemRandom } from '../../../base/random.ts';
import type { Call } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { int, list } from '../../flags/flag.ts';
import { type Draft, generatorCommand } from './generator.ts';

/**
 * Returns the last part of an image name, without tag and digest. A container name cannot contain dots or underscores.
 */
function containerName(image: string): string {
  const last = image.split('/').at(-1) ?? '';
  const name = last.split(':')[0]?.split('@')[0] ?? '';
  // As upstream does, add a suffix: `a.b` and `a_b` must not get the same name.
  return /[_.]/.test(name) ? `${name.replaceAll(/[_.]/g, '-')}-${randomName(new SystemRandom(), 5)}` : name;
}

function draft({ flags }: Call, name: string): Draft {
  const images = flags.all('image');
  const command = flags.rest ?? [];
  if (images.length > 1 && command.length > 0)
    throw new Failure('error: cannot specify multiple --image options and command');
  const port = flags.int('port', -1);
  const containers = images.map((image, index) => ({
    name: containerName(image),
    image,
    ...(command.length > 0 && { command }),
    ...(index === 0 && port >= 0 && { ports: [{ containerPort: port }] }),
    resources: {},
  }));
  const labels = { app: name };
  return {
    kind: 'Deployment',
    apiVersion: 'apps/v1',
    metadata: { name, labels },
    spec: {
      replicas: flags.int('replicas', 1),
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers } },
      strategy: {},
    },
    status: {},
  };
}

export const deployment = generatorCommand({
  summary: 'Create a deployment with the specified name',
  usage: 'NAME --image=image -- [COMMAND] [args...]',
  aliases: ['deploy'],
  flags: { image: list(), port: int(), replicas: int('r') },
  required: ['image'],
  failure: 'failed to create deployment:',
  draft,
});
