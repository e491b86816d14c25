/** The API server creates an Agent at startup, but uses it only for outbound requests. */
export class Agent {}
