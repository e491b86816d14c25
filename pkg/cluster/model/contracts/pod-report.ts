/** The contract between the host and `coxswain internal stop-pods`, which runs on a node. */

/**
 * The longest grace periods. Critical pods, such as CSI drivers and network plugins, are stopped last, because other
 * pods need them until they have exited.
 */
export const graceSecondsMax = { regular: 60, critical: 15 } as const;

const states = ['stopping', 'stopped', 'killed'] as const;

/** One line of the command's output. A pod is `killed` if it did not exit within its grace period. */
export interface PodReport {
  readonly state: (typeof states)[number];
  /** NAMESPACE/NAME */
  readonly pod: string;
}

export function formatPodReport({ state, pod }: PodReport): string {
  return `${state} ${pod}\n`;
}

export function parsePodReport(line: string): PodReport | undefined {
  const [word, pod] = line.split(' ');
  const state = states.find((each) => each === word);
  return state === undefined || pod === undefined ? undefined : { state, pod };
}
