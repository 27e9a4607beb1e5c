package main

func Example() {
	main()
	// Output:
	// a runs [shop/batch shop/db] of which 1 would violate a PDB
	// b runs [shop/cache] of which 0 would violate a PDB
	// evict [shop/batch] from a
}
