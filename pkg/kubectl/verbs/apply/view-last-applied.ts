import { yamlText } from '../../../api/yaml/yaml-text.ts';
import { jsonText } from '../../../base/json-text.ts';
import { lastApplied } from '../../changes/last-applied.ts';
import { appliedBefore } from '../../changes/three-way-patch.ts';
import type { Call, Command } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { choiceFlags, fileFlags } from '../../flags/flag-sets.ts';
import { text } from '../../flags/flag.ts';
import { allObjects } from '../../objects/read-objects.ts';

async function run(call: Call): Promise<undefined> {
  const output = call.flags.text('output', 'yaml');
  if (output !== 'yaml' && output !== 'json')
    throw new Failure(`error: Unexpected -o output mode: ${output}, the flag 'output' must be one of yaml|json`);
  const texts: string[] = [];
  for (const { object, name, file } of await allObjects(call, {
    stopsAtError: true,
    kindMeansAll: call.flags.isSet('namespace'),
  })) {
    if (object.metadata.annotations?.[lastApplied] === undefined) {
      // Upstream reports this only for the objects of files.
      if (file === undefined) continue;
      throw new Failure(
        `error: error when no last-applied-configuration annotation found on resource: ${name}\n "${file}": <nil>`,
      );
    }
    const value = appliedBefore(object);
    texts.push(output === 'yaml' ? yamlText(value) : `${jsonText(value, 2)}\n`);
  }
  call.terminal.out(texts.join(''));
  return undefined;
}

export const viewLastApplied: Command = {
  summary: 'View the latest last-applied-configuration annotations of a resource/object',
  usage: '(TYPE [NAME | -l label] | TYPE/NAME | -f FILENAME)',
  flags: { ...fileFlags, ...choiceFlags, output: text('o') },
  run,
};
