/**
 * Passes strings as large as a request body to the functions that match them against regular expressions, and prints
 * the names of those that overflow V8's stack.
 */
import { parseTemplate } from '../../../pkg/api/jsonpath/parse.ts';
import { resolveFieldPath } from '../../../pkg/api/kinds/apiextensions/field-path.ts';
import { defaultPullPolicy } from '../../../pkg/api/kinds/core/pod-defaults.ts';
import * as names from '../../../pkg/api/names.ts';
import { hasFormat } from '../../../pkg/api/structural/formats.ts';
import { naturalOrder } from '../../../pkg/api/yaml/natural-order.ts';
import { yamlKey } from '../../../pkg/api/yaml/yaml-scalar.ts';
import { nodeNameOfUser } from '../../../pkg/apiserver/contracts/user.ts';
import { normalizeImage } from '../../../pkg/cri/client/image-name.ts';
import { parseGatewayJson } from '../../../pkg/etcd/gateway/json-form.ts';

const bodyBytes = 3 * 2 ** 20;
const repeated = (unit: string): string => unit.repeat(bodyBytes / unit.length);
const dotted = `${repeated('a.')}a`;

const cases: Readonly<Record<string, () => unknown>> = {
  label: () => names.checkDns1123Label(dotted),
  subdomain: () => names.checkDns1123Subdomain(dotted),
  'search domain': () => names.checkSearchDomain(dotted),
  'label key': () => names.checkLabelKey(`${dotted}/a`),
  'pull policy': () => defaultPullPolicy(dotted),
  'image name': () => normalizeImage(dotted),
  'node user': () => nodeNameOfUser(`system:node:${dotted}`),
  'format email': () => hasFormat('email', `${dotted}@example.com`),
  'format byte': () => hasFormat('byte', repeated('AAAA')),
  'format duration': () => hasFormat('duration', repeated('0s')),
  'YAML scalar': () => yamlKey(`1${repeated(':1')}`),
  'YAML key order': () => naturalOrder([`${repeated('1')}2`, `${repeated('1')}3`]),
  'JSONPath field': () => parseTemplate(`{.${repeated('a')}}`),
  'JSONPath filter': () => parseTemplate(`{.a[?(@.b=="${repeated('a')}")]}`),
  'field path': () => resolveFieldPath({}, `['${repeated('a')}']`, { brackets: true }),
  'etcd gateway': () => parseGatewayJson(`{"value": "${repeated('A').repeat(4)}"}`),
};

for (const [name, run] of Object.entries(cases)) {
  try {
    run();
  } catch (err) {
    process.stdout.write(`${name}: ${String(err).slice(0, 100)}\n`);
  }
}
process.stdout.write('done\n');
