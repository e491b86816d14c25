/**
 * Marks the Deployment of an add-on that has no replicas until its first use. The annotation is then removed, so that a
 * user can scale the add-on to zero again. For an aggregated API server, the value is the JSON list of its resources,
 * which discovery serves in the meantime.
 */
export const onDemandAnnotation = 'coxswain.local/on-demand';
