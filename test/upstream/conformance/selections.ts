import { OptionError } from '../../../pkg/base/option-error.ts';

/** One run of e2e.test. Ginkgo runs the specs that match all of its filters, so a union needs several runs. */
export interface Selection {
  /** The prefix of this run's report files. */
  readonly reportPrefix: string;
  /** Ginkgo's filters, as flags without their dashes. */
  readonly filters: readonly string[];
}

/** The variables of `make conformance` that select specs. */
export interface SelectionVariables {
  readonly suite: string;
  readonly focus?: string | undefined;
  readonly skip?: string | undefined;
  readonly labels?: string | undefined;
}

/** The specs that connect to the Internet have a Feature label, are Slow, or run only on a cloud provider. */
const stableSpecs = 'Feature: isEmpty && !Disruptive && !Flaky';

function filter(name: string, value: string | undefined): readonly string[] {
  return value === undefined ? [] : [`${name}=${value}`];
}

/** Returns the runs of a suite, narrowed by the other variables. */
export function selectSpecs({ suite, focus, skip, labels }: SelectionVariables): readonly Selection[] {
  const textFilters = [...filter('focus', focus), ...filter('skip', skip)];
  if (suite === 'conformance') {
    return [{ reportPrefix: '', filters: [...textFilters, ...filter('label-filter', labels)] }];
  }
  if (suite !== 'kind') throw new OptionError(`SUITE must be conformance or kind, not "${suite}"`);

  const userLabels = labels === undefined ? '' : ` && (${labels})`;
  return [
    { reportPrefix: '', filters: [`label-filter=${stableSpecs} && !Slow${userLabels}`, ...textFilters] },
    {
      reportPrefix: 'csi-mock-',
      filters: [`label-filter=${stableSpecs} && Slow${userLabels}`, 'focus-file=storage/csi_?mock/', ...textFilters],
    },
  ];
}
