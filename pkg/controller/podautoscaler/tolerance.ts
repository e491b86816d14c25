import { quantityToMilli } from '../../api/quantity.ts';
import type { HorizontalPodAutoscalerSpec } from '../../generated/types/autoscaling-v2.ts';
import { defaultTuning } from '../tuning.ts';

/** The fractions by which a metric may deviate from its target without triggering scaling. */
export interface Tolerance {
  readonly down: number;
  readonly up: number;
}

export function toleranceOf(
  { behavior }: Pick<HorizontalPodAutoscalerSpec, 'behavior'>,
  usual = defaultTuning.autoscalerTolerance,
): Tolerance {
  const share = (quantity: string | undefined): number =>
    quantity === undefined ? usual : Number(quantityToMilli(quantity)) / 1000;
  return { down: share(behavior?.scaleDown?.tolerance), up: share(behavior?.scaleUp?.tolerance) };
}

/** `ratio` is the metric's value divided by its target. */
export function isWithin({ down, up }: Tolerance, ratio: number): boolean {
  return 1 - down <= ratio && ratio <= 1 + up;
}
