import { sharingAnnotation } from '../../../api/shared-directories.ts';
import { stub } from '../../../base/testing/stub.ts';
import type { Node } from '../../../generated/types/core-v1.ts';
import { restoredNode } from './live-fields.ts';

test('a node keeps its part in the shared volumes, even if the checkpoint is from before it had one', () => {
  const node = (annotations: Record<string, string>): Node =>
    stub<Node>({ metadata: { annotations }, spec: {}, status: {} });
  const restored = restoredNode(node({ saved: 'yes' }), node({ added: 'yes', [sharingAnnotation]: 'home' }));
  expect(restored.metadata.annotations).toEqual({ saved: 'yes', [sharingAnnotation]: 'home' });
});
