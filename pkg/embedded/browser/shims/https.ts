/** Made with the server, and used by its requests to others alone. */
export class Agent {}
