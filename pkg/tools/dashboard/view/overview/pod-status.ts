import { podRow } from '../../../../api/kinds/core/pod-row.ts';
import type { PodView } from '../../../diagnosis/model/pod-view.ts';

/** Returns the STATUS column of `kubectl get pods`, such as `Running` or `CrashLoopBackOff`. */
export const podStatus = ({ pod }: Pick<PodView, 'pod'>): string => String(podRow(pod, 0).cells[2] || 'Pending');
