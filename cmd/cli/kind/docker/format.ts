import { jsonObjects, objectOrEmpty, textOrEmpty, type JsonObject, type JsonValue } from '../../../../pkg/base/json.ts';
import type { TemplateFunction } from '../../../../pkg/kubectl/output/go-template/functions.ts';
import { GoTemplate } from '../../../../pkg/kubectl/output/go-template/go-template.ts';

const ofText = (change: (text: string, other: string) => JsonValue, minArgs = 1): TemplateFunction => ({
  minArgs,
  takesText: true,
  call: ([text, other]) => change(text as string, other as string),
});

const dockerFunctions: Readonly<Record<string, TemplateFunction>> = {
  json: { minArgs: 1, call: ([value]) => JSON.stringify(value ?? null) },
  join: { minArgs: 2, call: ([list, separator]) => (Array.isArray(list) ? list.join(separator as string) : '') },
  split: ofText((text, separator) => text.split(separator), 2),
  lower: ofText((text) => text.toLowerCase()),
  upper: ofText((text) => text.toUpperCase()),
};

/** Applies the value of Docker's --format. `labels` are those of the method `.Label` of `docker ps`. */
export function formatObject(
  format: string,
  object: JsonObject,
  labels: Readonly<Record<string, string>> = {},
): string {
  if (format === 'json') return JSON.stringify(object);
  const extraFunctions = { ...dockerFunctions, label: ofText((name) => labels[name] ?? '') };
  const text = format.replace(/(?<=[{(\s])\.Label(?=\s)/g, 'label');
  // Docker's structures spell this field in another way than its JSON.
  const fields = typeof object['Id'] === 'string' && text.includes('.ID') ? { ...object, ID: object['Id'] } : object;
  return new GoTemplate(text, { extraFunctions }).fill(fields);
}

/** Like `formatObject`. Guides print `.IPAM.Config` whole, and expect the subnet first, as in Docker's structure. */
export function formatDockerNetwork(format: string, network: JsonObject): string {
  const ranges = jsonObjects(objectOrEmpty(network['IPAM'])['Config']).map(
    (range) => `{${['Subnet', 'IPRange', 'Gateway'].map((field) => textOrEmpty(range[field])).join(' ')} map[]}`,
  );
  const expanded = format
    .replace(/\{\{\s*\.IPAM\.Config\s*\}\}/g, `[${ranges.join(' ')}]`)
    .replace(/\{\{\s*\(?index \.IPAM\.Config (\d+)\)?\s*\}\}/g, (whole, index) => ranges[Number(index)] ?? whole);
  return formatObject(expanded, network);
}
