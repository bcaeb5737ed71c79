export function sleep(millis: number): Promise<void> {
  return new Promise(later => setTimeout(later, millis));
}
