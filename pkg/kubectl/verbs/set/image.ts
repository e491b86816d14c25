import { localServerDryRun } from '../../changes/dry-run.ts';
import { withContainers, withPodSpec } from '../../changes/pod-spec.ts';
import { resultPrinter } from '../../changes/result-printer.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, rejectIf } from '../../failure.ts';
import { allWithSelector } from '../../objects/choose.ts';
import { splitPairs } from '../../objects/pairs.ts';
import { changeObjects, objectsToSet, setFlags } from './change-objects.ts';

async function run(call: Call): Promise<undefined> {
  const print = await resultPrinter(call, { typed: true });
  const { resources, pairs } = splitPairs(call.flags.args, 'image');
  const images = pairs.map((pair): readonly [string, string] => {
    const at = pair.indexOf('=');
    if (at < 1) throw new Failure(`error: invalid image format: ${pair}`);
    return [pair.slice(0, at), pair.slice(at + 1)];
  });
  const objects = await objectsToSet(call, resources);
  rejectIf(
    ...allWithSelector(call),
    [images.length === 0, 'at least one image update is required'],
    [
      images.length > 1 && images.some(([name]) => name === '*'),
      'all containers are already specified by *, but saw more than one container_name=container_image pairs',
    ],
    localServerDryRun(call),
  );
  await changeObjects(call, objects, print, {
    done: 'image updated',
    failure: 'failed to patch image update to pod template:',
    change: (object, complain) =>
      withPodSpec(object, (old) =>
        images.reduce((spec, [name, image]) => {
          const names = [...(spec.initContainers ?? []), ...spec.containers].map((container) => container.name);
          if (name === '*' || names.includes(name))
            return withContainers(spec, name, (container) => ({ ...container, image }));
          complain(`unable to find container named ${JSON.stringify(name)}`);
          return spec;
        }, old),
      ),
  });
  return undefined;
}

export const setImage: Command = {
  summary: 'Update the image of a pod template',
  usage: '(-f FILENAME | TYPE NAME) CONTAINER_NAME_1=CONTAINER_IMAGE_1 ... CONTAINER_NAME_N=CONTAINER_IMAGE_N',
  writes: true,
  flags: setFlags,
  run,
};
