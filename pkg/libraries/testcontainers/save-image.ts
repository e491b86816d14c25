// The library's declarations include this type, so it is apart from the code that imports dockerode.

/** Returns the result of `docker save`. */
export type SaveImage = (reference: string) => Promise<NodeJS.ReadableStream>;
