package world

import (
	"cmp"
	"context"
	"slices"

	"example.com/preemption"
)

// A Hook is one way to customize an evaluator.
type Hook struct {
	Name string
	Set  func(e *preemption.Evaluator)
}

// Hooks returns every kind of hook and policy, each with an example that changes decisions.
func Hooks() []Hook {
	filter := func(f preemption.Filter) func(*preemption.Evaluator) {
		return func(e *preemption.Evaluator) {
			if e.Filters == nil {
				e.Filters = preemption.DefaultFilters()
			}
			e.Filters = append(e.Filters, f)
		}
	}
	orders := func(leading ...preemption.Order) func(*preemption.Evaluator) {
		return func(e *preemption.Evaluator) { e.Orders = append(slices.Clone(leading), lastNode) }
	}
	builtin := preemption.DefaultOrders()
	return []Hook{
		{"NodeFilter", filter(zoned)},
		{"monotone filter", filter(AntiAffinity{})},
		{"filter that is not monotone", filter(preemption.FilterFunc(OddCompany))},
		{"Eligible", func(e *preemption.Evaluator) {
			e.Eligible = func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
				return v.Pods[0].Labels["app"] != "y"
			}
		}},
		{"AnyPriority", func(e *preemption.Evaluator) {
			e.AnyPriority = true
			e.Eligible = func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
				return v.Pods[0].Labels["app"] != "z"
			}
		}},
		{"AnyClaim", func(e *preemption.Evaluator) {
			e.AnyClaim = true
			e.Eligible = func(_ *preemption.Pod, v *preemption.Victim, _ *preemption.Node) bool {
				return v.Pods[0].Labels["app"] != "z"
			}
		}},
		{"Accept by number", func(e *preemption.Evaluator) { e.Accept = fewer }},
		{"Accept by label", func(e *preemption.Evaluator) { e.Accept = steady }},
		{"Compare reversed", func(e *preemption.Evaluator) {
			e.Compare = func(a, b *preemption.Victim) int { return preemption.CompareImportance(b, a) }
		}},
		{"Compare by size", func(e *preemption.Evaluator) {
			e.Compare = func(a, b *preemption.Victim) int {
				return cmp.Compare(a.Pods[0].Requests[preemption.CPU], b.Pods[0].Requests[preemption.CPU])
			}
		}},
		{"custom order first", orders()},
		{"custom order second", orders(builtin[:1]...)},
		{"custom order third", orders(builtin[:2]...)},
		{"custom order fourth", orders(builtin[:3]...)},
		{"custom order fifth", orders(builtin[:4]...)},
		{"custom order last", orders(builtin...)},
		{"custom order after another", orders(preemption.FewestPods, preemption.LowestHighestPriority)},
		{"built-in orders reordered", func(e *preemption.Evaluator) {
			e.Orders = []preemption.Order{preemption.LowestPrioritySum, preemption.LatestStart, preemption.FewestViolations}
		}},
		{"cost first", func(e *preemption.Evaluator) {
			e.Orders = slices.Insert(preemption.DefaultOrders(), 0, preemption.LowestCost)
		}},
		{"cost third", func(e *preemption.Evaluator) {
			e.Orders = slices.Insert(preemption.DefaultOrders(), 2, preemption.LowestCost)
		}},
		{"custom order after cost", orders(append(preemption.DefaultOrders(), preemption.LowestCost)...)},
		{"VictimsBest", func(e *preemption.Evaluator) { e.Victims = preemption.VictimsBest }},
		{"BudgetsExact", func(e *preemption.Evaluator) { e.Budgets = preemption.BudgetsExact }},
		{"BudgetsRespected", func(e *preemption.Evaluator) { e.Budgets = preemption.BudgetsRespected }},
		{"Statuses", func(e *preemption.Evaluator) { e.Statuses = someStatuses }},
		{"Sampling", func(e *preemption.Evaluator) { e.Sampling = &preemption.Sampling{Min: 2} }},
		{"extender", func(e *preemption.Evaluator) { e.Extenders = []preemption.Extender{dropFirst} }},
	}
}

// lastNode prefers the node whose name ends with the greater character, which leaves ties.
var lastNode = preemption.Order{Name: "last node", Compare: func(a, b *preemption.Candidate) int {
	return cmp.Compare(b.Node.Name[len(b.Node.Name)-1], a.Node.Name[len(a.Node.Name)-1])
}}

// dropFirst is interested in some preemptors, and rejects their first candidate.
var dropFirst = preemption.Extender{
	Name:       "drop first",
	Interested: func(p *preemption.Pod) bool { return p.Labels["app"] == "x" },
	Process: func(_ context.Context, _ *preemption.Pod, list []*preemption.Candidate) ([]*preemption.Candidate, error) {
		return list[1:], nil
	},
}
