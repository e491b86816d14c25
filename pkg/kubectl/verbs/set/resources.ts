import { localServerDryRun } from '../../changes/dry-run.ts';
import { matchingContainers, podSpecOf, withContainers, withPodSpec } from '../../changes/pod-spec.ts';
import { resultPrinter } from '../../changes/result-printer.ts';
import type { Call, Command } from '../../command.ts';
import { rejectIf } from '../../failure.ts';
import { text } from '../../flags/flag.ts';
import { allWithSelector } from '../../objects/choose.ts';
import { parseResourceList } from '../create/quota.ts';
import { changeObjects, objectsToSet, setFlags } from './change-objects.ts';

async function run(call: Call): Promise<undefined> {
  const { flags } = call;
  const [limits, requests] = [flags.text('limits', ''), flags.text('requests', '')];
  const print = await resultPrinter(call, { typed: true });
  const objects = await objectsToSet(call, flags.args);
  rejectIf(localServerDryRun(call), ...allWithSelector(call), [
    limits === '' && requests === '',
    'you must specify an update to requests or limits (in the form of --requests/--limits)',
  ]);
  const wanted = { limits: parseResourceList(limits), requests: parseResourceList(requests) };
  const pattern = flags.text('containers', '*');
  await changeObjects(call, objects, print, {
    done: 'resource requirements updated',
    failure: 'failed to patch resources update to pod template',
    change: (object, complain) => {
      const present = podSpecOf(object);
      if (present !== undefined && matchingContainers(present, pattern).length === 0) {
        complain(`unable to find container named ${pattern}`);
        return undefined;
      }
      return withPodSpec(object, (spec) =>
        withContainers(spec, pattern, (container) => {
          const { limits: oldLimits, requests: oldRequests, ...others } = container.resources ?? {};
          const resources = {
            ...others,
            ...((oldLimits ?? limits) !== '' && { limits: { ...oldLimits, ...wanted.limits } }),
            ...((oldRequests ?? requests) !== '' && { requests: { ...oldRequests, ...wanted.requests } }),
          };
          return { ...container, resources };
        }),
      );
    },
  });
  return undefined;
}

export const setResources: Command = {
  summary: 'Update resource requests/limits on objects with pod templates',
  usage: '(-f FILENAME | TYPE NAME) ([--limits=LIMITS & --requests=REQUESTS]',
  writes: true,
  flags: { ...setFlags, containers: text('c'), limits: text(), requests: text() },
  run,
};
