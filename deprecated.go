package preemption

// Deprecated: Use [SelectorIn].
const In = SelectorIn

// Deprecated: Use [SelectorNotIn].
const NotIn = SelectorNotIn

// Deprecated: Use [SelectorExists].
const Exists = SelectorExists

// Deprecated: Use [SelectorDoesNotExist].
const DoesNotExist = SelectorDoesNotExist

// Deprecated: Use [ReasonNoVictims].
const NoVictims = ReasonNoVictims

// Deprecated: Use [ReasonNotHelpful].
const NotHelpful = ReasonNotHelpful
