// Recorders write in the background and never throw, so no assertion would notice an invalid or forbidden Event.
import { rejectedEvents } from '../../../pkg/client/rejected-events.ts';

const rejections: string[] = [];

rejectedEvents.onRejected = (event, err) => {
  const { code, message } = err as { readonly code?: string; readonly message?: string };
  // The other codes come from injected faults. An error without a code is a bug in the recorder.
  if (code === undefined || code === 'invalid' || code === 'forbidden') rejections.push(`${event}: ${message ?? ''}`);
};

function check(): void {
  if (rejections.length > 0) throw new Error(`the API server rejected Events:\n${rejections.splice(0).join('\n')}`);
}

afterEach(check);
afterAll(check);
