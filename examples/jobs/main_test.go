package main

func Example() {
	main()
	// Output:
	// debug needs 1 x 2 GPUs, and gets [b1]
	//   evict all 2 tasks of logs
	// train needs 4 x 3 GPUs, and gets [b1 b1 b2 b2]
	//   evict all 2 tasks of sweep
}
