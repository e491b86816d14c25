import { toBase64, utf8Text } from '../../base64.ts';
import { dataFromSources, sourceFlags, withHashedName } from './data-sources.ts';
import { generatorCommand } from './generator.ts';

export const configMap = generatorCommand({
  summary: 'Create a config map from a local file, directory or literal value',
  usage: 'NAME [--from-file=[key=]source] [--from-literal=key1=value1]',
  aliases: ['cm'],
  flags: sourceFlags,
  failure: 'failed to create configmap:',
  draft: async (call, name) => {
    const entries = (await dataFromSources(call, 'ConfigMap', name)).map(([key, bytes]) => ({
      key,
      bytes,
      text: utf8Text(bytes),
    }));
    const data = entries.flatMap(({ key, text }) => (text === undefined ? [] : [[key, text] as const]));
    const binary = entries.flatMap(({ key, bytes, text }) =>
      text === undefined ? [[key, toBase64(bytes)] as const] : [],
    );
    return withHashedName(call, {
      kind: 'ConfigMap',
      apiVersion: 'v1',
      metadata: { name },
      ...(data.length > 0 && { data: Object.fromEntries(data) }),
      ...(binary.length > 0 && { binaryData: Object.fromEntries(binary) }),
    });
  },
});
