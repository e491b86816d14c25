// Components retry a rejected write in the background, so an assertion would notice it late or never.
import { invalidWrites } from '../../../pkg/client/invalid-writes.ts';

const rejections = new Set<string>();

function check(): void {
  const descriptions = [...rejections];
  rejections.clear();
  if (descriptions.length > 0) throw new Error(`the API server rejected invalid writes:\n${descriptions.join('\n')}`);
}

invalidWrites.onRejected = (description) => rejections.add(description);

afterEach(check);
afterAll(() => {
  // The test file's own hooks follow this one. They stop processes and read their logs.
  invalidWrites.onRejected = (description) => {
    rejections.add(description);
    check();
  };
  check();
});
