import { mapAmounts, type Amounts } from '../amounts.ts';
import type { ContainerUsage } from './container-usage.ts';

export interface Estimate {
  readonly lowerBound: Amounts;
  readonly target: Amounts;
  readonly upperBound: Amounts;
}

const safetyMargin = 0.15;
const dayMs = 24 * 3_600_000;
const samplesADay = 24 * 60;
/** The minimum for a whole pod, divided among its containers. */
const podMin = { cpu: 25, memory: 250 * 1024 * 1024 };
/** Caps the upper bound, which is infinite at zero confidence. */
const amountMax = 1e14;

function scaled(amount: number, factor: number): number {
  return amount === 0 ? 0 : Math.min(amountMax, Math.floor(amount * factor));
}

/** Returns the confidence, which grows from 0 by 1 per day, or more slowly if samples are missing. */
function confidenceOf({ firstMs, lastMs, samples }: ContainerUsage): number {
  return Math.min((lastMs - firstMs) / dayMs, samples / samplesADay);
}

/**
 * Estimates the requests of one container in a pod with `containers` containers. The bounds start wide, so that a short
 * history causes no pod restarts:
 *
 *   history      lower bound   upper bound
 *   5 minutes    * 0.6         * 289
 *   1 day        * 1           * 2
 */
export function estimate(usage: ContainerUsage, containers: number): Estimate {
  const confidence = confidenceOf(usage);
  const at = (part: number, factor: number): Amounts => {
    const used = {
      cpu: Math.floor(usage.cpu.percentile(part) * 1000),
      memory: Math.floor(usage.memory.percentile(part)),
    };
    return mapAmounts(used, (amount, name) =>
      Math.max(Math.floor(podMin[name] / containers), scaled(amount + Math.floor(amount * safetyMargin), factor)),
    );
  };
  return {
    lowerBound: at(0.5, (1 + 0.001 / confidence) ** -2),
    target: at(0.9, 1),
    upperBound: at(0.95, 1 + 1 / confidence),
  };
}
