import './check-costs.ts'
