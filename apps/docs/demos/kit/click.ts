/** Whether this is the second click of a double click. Ignore it where the first one puts another action under the pointer. */
export const isRepeatedClick = (event: MouseEvent): boolean => event.detail > 1;
