package main

func Example() {
	main()
	// Output: preempt on a by deleting [shop/batch]
}
