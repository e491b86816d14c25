/** The path at which `coxswain dashboard` serves its KubeContext. Other servers respond with 404. */
export const contextPath = '/dashboard/context.json';

/** The kubeconfig context that the dashboard's server uses. */
export interface KubeContext {
  readonly name?: string | undefined;
  readonly namespace?: string | undefined;
}
