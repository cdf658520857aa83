/** A module whose exports a function gives to a fake as its listeners. */

export const order = (message) => message.ack();
