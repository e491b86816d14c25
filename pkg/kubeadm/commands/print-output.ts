import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { OptionError } from '../../base/options.ts';
import type { GivenOptions } from './config-source.ts';

/** Prints for a person, or the same as objects for a program. */
export function printOutput(options: GivenOptions, text: () => string, objects: () => readonly JsonObject[]): void {
  const form = options.text('output') ?? 'text';
  if (form === 'text') process.stdout.write(text());
  else if (form === 'json') for (const object of objects()) process.stdout.write(`${jsonText(object, 4)}\n`);
  else if (form === 'yaml') process.stdout.write(objects().map(yamlText).join('---\n'));
  else
    throw new OptionError(
      `--output=${form} is refused: there are text, json and yaml; "jq" reads single fields of json`,
    );
}

export const outputVersion = 'output.kubeadm.k8s.io/v1alpha3';
