import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { OptionError } from '../../base/options.ts';
import type { GivenOptions } from './config-source.ts';

/** Prints text, or the equivalent objects as JSON or YAML, depending on --output. */
export function printOutput(options: GivenOptions, text: () => string, objects: () => readonly JsonObject[]): void {
  const form = options.text('output') ?? 'text';
  if (form === 'text') process.stdout.write(text());
  else if (form === 'json') for (const object of objects()) process.stdout.write(`${jsonText(object, 4)}\n`);
  else if (form === 'yaml') process.stdout.write(objects().map(yamlText).join('---\n'));
  else throw new OptionError(`--output=${form} is not supported: use text, json or yaml, and "jq" to extract fields`);
}

export const outputVersion = 'output.kubeadm.k8s.io/v1alpha3';
