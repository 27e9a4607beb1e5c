package main

func Example() {
	main()
	// Output:
	// The service web rolls out. Its new pod waits for the room of the old one, and evicts nobody.
	//     30s  web-1 is gone
	//     30s  bind web-2 to node-0
	// The service api starts. Its first eviction fails, and is tried again.
	//     30s  evicting shop/batch-1 for shop/api-1: the request has timed out
	//     35s  evict batch-1
	//    1m5s  batch-1 is gone
	//    1m5s  bind api-1 to node-1
	// It grows, and its victim hangs. In the end it gives up on that victim, and evicts another.
	//    1m5s  evict batch-2
	//   3m40s  evict batch-3
	//   4m10s  batch-3 is gone
	//   4m10s  bind api-2 to node-3
}
