package main

func Example() {
	main()
	// Output:
	// with the policy Never: ineligible
	// with a low priority: unhelpful
	// at first: preempt on b, victims [lab/batch]
	// while the victim terminates: waiting
	// once it is gone: fits on b, victims []
}
