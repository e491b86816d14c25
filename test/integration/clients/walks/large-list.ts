import { SeededRandom } from '../../../../pkg/base/random.ts';
import type { WireClient } from '../../contract/wire-client.ts';

export const largeItems = 305;
const charactersEach = 12_000;
export const largeCharacters = largeItems * charactersEach;
const atOnce = 16;

/** Creates ConfigMaps whose list is several megabytes long, even when compressed. */
export async function fillLargeNamespace(client: WireClient): Promise<void> {
  const random = new SeededRandom(1);
  const text = (): string => random.bytes(charactersEach * 0.75).toString('base64');
  await client.create('/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'large' } });
  const names = Array.from({ length: largeItems }, (_, index) => `m-${index}`);
  while (names.length > 0)
    await Promise.all(
      names.splice(0, atOnce).map(async (name) => {
        const { status } = await client.create('/api/v1/namespaces/large/configmaps', {
          apiVersion: 'v1',
          kind: 'ConfigMap',
          metadata: { name },
          data: { text: text() },
        });
        if (status !== 201) throw new Error(`${name} was answered with ${status}`);
      }),
    );
}
