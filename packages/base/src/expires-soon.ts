/** Whether a certificate is in the last fifth of its life and its last 30 days, or has expired. Automatic renewals come earlier. */
export function expiresSoon(fromMs: number, untilMs: number, nowMs: number): boolean {
  return untilMs - nowMs <= Math.min(30 * 86_400_000, (untilMs - fromMs) / 5)
}
