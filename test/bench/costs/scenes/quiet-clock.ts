import { SystemClock, type Timer } from '../../../../pkg/base/clock.ts';

const periodicMinMs = 1000;
const postponementMs = 600_000;

/**
 * Postpones timers of a second or more until a scene is over. Periodic work, such as a heartbeat, would otherwise count
 * toward whichever operation is being measured, which depends on the host's speed.
 */
export class QuietClock extends SystemClock {
  override after(delayMs: number, callback: () => void): Timer {
    return super.after(delayMs < periodicMinMs ? delayMs : delayMs + postponementMs, callback);
  }
}
